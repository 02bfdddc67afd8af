package io.mainstay.lua.compiler;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.regex.Pattern;

/// Converts strings to numbers with the syntax of C's `strtod`.
public final class LuaNumberParser {

    private static final int MAX_EXACT_DIGITS = 15;
    private static final Pattern DECIMAL =
            Pattern.compile("(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?\\d++)?");
    private static final Pattern HEX =
            Pattern.compile("0x(?:[\\da-f]++\\.?+[\\da-f]*+|\\.[\\da-f]++)(?:p[+-]?\\d++)?");

    private LuaNumberParser() {}

    /// Returns `null` unless the string is one number, with optional white space around it.
    public static @Nullable Double parse(String string) {
        String text = trim(string);
        boolean negative = text.startsWith("-");
        Double magnitude = unsigned(negative || text.startsWith("+") ? text.substring(1) : text);
        if (magnitude == null) {
            return null;
        }
        return negative ? -magnitude : magnitude;
    }

    /// Cuts a string at its first zero byte, as C does, and removes white space from both ends.
    public static String trim(String string) {
        int zero = string.indexOf(0);
        int end = zero < 0 ? string.length() : zero;
        int start = 0;
        while (start < end && isSpace(string.charAt(start))) {
            start++;
        }
        while (start < end && isSpace(string.charAt(end - 1))) {
            end--;
        }
        return string.substring(start, end);
    }

    public static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static @Nullable Double unsigned(String text) {
        long value = 0;
        int digits = 0;
        while (digits < Math.min(text.length(), MAX_EXACT_DIGITS) && isDigit(text.charAt(digits))) {
            value = value * 10 + (text.charAt(digits++) - '0');
        }
        if (digits > 0 && digits == text.length()) {
            return (double) value;
        }
        String lower = text.toLowerCase(Locale.ROOT);
        if (DECIMAL.matcher(lower).matches()) {
            return Double.valueOf(lower);
        }
        if (HEX.matcher(lower).matches()) {
            return Double.valueOf(lower.contains("p") ? lower : lower + "p0");
        }
        return switch (lower) {
            case "inf", "infinity" -> Double.POSITIVE_INFINITY;
            case "nan" -> Double.NaN;
            default -> null;
        };
    }
}
