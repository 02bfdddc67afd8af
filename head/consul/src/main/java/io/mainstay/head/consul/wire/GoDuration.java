package io.mainstay.head.consul.wire;

import java.math.BigDecimal;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Durations in Go's notation, such as `1m30s`.
public final class GoDuration {
    private static final Pattern PART =
            Pattern.compile("(\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19})(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Double> UNIT_NANOS =
            Map.of("ns", 1.0, "us", 1e3, "µs", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3_600e9);

    private GoDuration() {}

    /// Returns milliseconds, rounded up.
    ///
    /// @param name names the field in an error
    public static long parseMs(String name, String text) {
        double nanos = 0;
        Matcher part = PART.matcher(text);
        int position = text.equals("0") ? 1 : 0;
        while (part.region(position, text.length()).lookingAt()) {
            nanos +=
                    Double.parseDouble(part.group(1)) * UNIT_NANOS.getOrDefault(part.group(2), 0.0);
            position = part.end();
        }
        if (position == 0 || position < text.length() || nanos >= 0x1p63) {
            throw ConsulException.invalid(
                    "Invalid %s: expected a duration such as 10s, not \"%s\""
                            .formatted(name, text));
        }
        return Math.ceilDiv(Math.round(nanos), 1_000_000);
    }

    public static String format(long ms) {
        if (ms > 0 && ms < 1_000) {
            return ms + "ms";
        }
        long minutes = ms / 60_000;
        return (minutes >= 60 ? minutes / 60 + "h" : "")
                + (minutes > 0 ? minutes % 60 + "m" : "")
                + BigDecimal.valueOf(ms % 60_000, 3).stripTrailingZeros().toPlainString()
                + "s";
    }
}
