package io.mainstay.cli;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Formats timestamps in the local time zone.
public final class TimestampFormatter {

    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    private TimestampFormatter() {}

    /// Formats as `2026-03-01 14:05:09`.
    ///
    /// @param unixMs milliseconds since the epoch
    public static String format(long unixMs) {
        return FORMAT.format(Instant.ofEpochMilli(unixMs).atZone(ZoneId.systemDefault()));
    }
}
