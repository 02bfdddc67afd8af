package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Locale;

/// Formats sizes, durations and counts for display. JSON output keeps the exact values.
public final class QuantityFormatter {

    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};

    private QuantityFormatter() {}

    /// Formats `130194648` as `124 MiB`.
    public static String bytes(long bytes) {
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < UNITS.length - 1) {
            value /= 1024;
            unit++;
        }
        String digits = value < 10 && unit > 0 ? "%.1f" : "%.0f";
        return String.format(Locale.ROOT, digits, value) + " " + UNITS[unit];
    }

    /// Formats `93784000` as `1 d 2 h`: the largest non-zero unit and the next one.
    public static String millis(long ms) {
        Duration time = Duration.ofMillis(ms);
        if (time.toDays() > 0) {
            return time.toDays() + " d " + time.toHoursPart() + " h";
        }
        if (time.toHours() > 0) {
            return time.toHours() + " h " + time.toMinutesPart() + " min";
        }
        if (time.toMinutes() > 0) {
            return time.toMinutes() + " min " + time.toSecondsPart() + " s";
        }
        return ms >= 10_000
                ? time.toSeconds() + " s"
                : ms >= 1_000 ? String.format(Locale.ROOT, "%.1f s", ms / 1e3) : ms + " ms";
    }

    /// Formats a count with a regular noun: `1 queue`, `1200 queues`.
    public static String plural(long count, String noun) {
        return count + " " + inflect(count, noun);
    }

    /// Like [#plural(long, String)], for the count in a field of a response.
    public static String plural(@Nullable Object response, String field, String noun) {
        return plural(
                CliJson.member(response, field) instanceof Number count ? count.longValue() : 0,
                noun);
    }

    /// Like [#plural(long, String)], with thousands separators: `1,200 queues`.
    public static String groupedPlural(long count, String noun) {
        return count(count) + " " + inflect(count, noun);
    }

    private static String inflect(long count, String noun) {
        return count == 1 ? noun : noun + "s";
    }

    /// Formats `1234567` as `1,234,567`.
    static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }
}
