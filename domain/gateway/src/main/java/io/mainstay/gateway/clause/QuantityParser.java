package io.mainstay.gateway.clause;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses durations and data sizes in the formats that Spring accepts.
public final class QuantityParser {

    private static final Pattern PARTS = Pattern.compile("([+-]?\\d+)\\s*([a-zA-Z]*)");

    private QuantityParser() {}

    /// @param label the name of the value, for the error message
    public static long durationMs(String label, String text) throws BadClauseException {
        Matcher parts = PARTS.matcher(text.strip());
        try {
            if (text.strip().toUpperCase(Locale.ROOT).startsWith("P")) {
                return Duration.parse(text.strip()).toMillis();
            }
            if (parts.matches()) {
                long number = Long.parseLong(parts.group(1));
                return switch (parts.group(2).toLowerCase(Locale.ROOT)) {
                    case "", "ms" -> number;
                    case "ns" -> number / 1_000_000;
                    case "us" -> number / 1_000;
                    case "s" -> Math.multiplyExact(number, 1_000L);
                    case "m" -> Math.multiplyExact(number, 60_000L);
                    case "h" -> Math.multiplyExact(number, 3_600_000L);
                    case "d" -> Math.multiplyExact(number, 86_400_000L);
                    default -> throw new NumberFormatException("unit");
                };
            }
        } catch (DateTimeParseException | ArithmeticException | NumberFormatException invalid) {
            // Rejected below.
        }
        throw new BadClauseException(
                label + " is '" + text + "', allowed: a duration such as 250ms, 5s, 1m or PT5S");
    }

    /// Parses a data size, like [#durationMs]. As in Spring, 1 `KB` is 1,024 bytes.
    public static long bytes(String label, String text) throws BadClauseException {
        Matcher parts = PARTS.matcher(text.strip());
        try {
            if (parts.matches()) {
                long number = Long.parseLong(parts.group(1));
                int shift =
                        switch (parts.group(2).toUpperCase(Locale.ROOT)) {
                            case "", "B" -> 0;
                            case "KB", "K", "KIB" -> 10;
                            case "MB", "M", "MIB" -> 20;
                            case "GB", "G", "GIB" -> 30;
                            case "TB" -> 40;
                            default -> throw new NumberFormatException("unit");
                        };
                return Math.multiplyExact(number, 1L << shift);
            }
        } catch (ArithmeticException | NumberFormatException invalid) {
            // Rejected below.
        }
        throw new BadClauseException(
                label + " is '" + text + "', allowed: a size such as 5000, 64KB or 5MB");
    }
}
