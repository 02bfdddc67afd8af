package io.mainstay.messaging.topology.rules;

import org.jspecify.annotations.Nullable;

/// Parses the `x-max-age` argument: a positive number followed by a unit, `Y`, `M` (30 days), `D`,
/// `h`, `m` or `s`.
final class MaxAgeParser {

    private static final int MAX_DIGITS = 9;

    /// Longer than any real retention, yet small enough to add to a timestamp without overflow.
    private static final long MAX_MS = Long.MAX_VALUE / 4;

    private MaxAgeParser() {}

    /// Returns the age in milliseconds, or `null` if the string is not a valid age.
    static @Nullable Long parseMs(String text) {
        int digits = 0;
        while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
            digits++;
        }
        if (digits == 0 || digits > MAX_DIGITS) {
            return null;
        }
        Long unitMs = unitMs(text.substring(digits));
        long value = Long.parseLong(text.substring(0, digits));
        return unitMs == null || value == 0 ? null : Math.min(value, MAX_MS / unitMs) * unitMs;
    }

    private static @Nullable Long unitMs(String unit) {
        long secondMs = 1_000;
        long dayMs = 86_400 * secondMs;
        return switch (unit) {
            case "Y" -> 365 * dayMs;
            case "M" -> 30 * dayMs;
            case "D" -> dayMs;
            case "h" -> 3_600 * secondMs;
            case "m" -> 60 * secondMs;
            case "s" -> secondMs;
            default -> null;
        };
    }
}
