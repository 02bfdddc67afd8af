package io.mainstay.keyspace.api;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/// Parses and formats numbers as Redis does.
public final class RedisNumbers {

    private static final int MAX_LONG_CHARACTERS = 20;
    private static final int MAX_DECIMAL_CHARACTERS = 5120;
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
    private static final Pattern ZERO = Pattern.compile("[+-]?[0.]++([eE].*)?");
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

    private RedisNumbers() {}

    /// Parses an integer without a plus sign, spaces or leading zeros; otherwise returns null.
    public static @Nullable Long parseLong(byte[] text) {
        int start = text.length > 0 && text[0] == '-' ? 1 : 0;
        if (text.length == start
                || text.length > MAX_LONG_CHARACTERS
                || (text[start] == '0' && text.length > 1)) {
            return null;
        }
        long negated = 0;
        for (int i = start; i < text.length; i++) {
            int digit = text[i] - '0';
            if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10) {
                return null;
            }
            negated = negated * 10 - digit;
        }
        if (start == 0 && negated == Long.MIN_VALUE) {
            return null;
        }
        return start == 0 ? -negated : negated;
    }

    /// Returns whether the text is a finite number in decimal or scientific notation.
    public static boolean isDecimal(String text) {
        return text.length() < MAX_DECIMAL_CHARACTERS && DECIMAL.matcher(text).matches();
    }

    /// Parses a decimal number or an infinity. Returns NaN if it is malformed or out of range.
    public static double parseDouble(byte[] bytes) {
        Long integer = parseLong(bytes);
        if (integer != null) {
            return integer.doubleValue();
        }
        String text = Bytes.latin1(bytes);
        if (isDecimal(text)) {
            double value = Double.parseDouble(text);
            return Double.isInfinite(value) || (value == 0 && !ZERO.matcher(text).matches())
                    ? Double.NaN
                    : value;
        }
        if (INFINITY.matcher(text).matches()) {
            return bytes[0] == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        return Double.NaN;
    }

    /// Formats a score with the fewest digits that parse to the same value.
    public static String format(double value) {
        if (Double.isNaN(value)) {
            return "nan";
        }
        String sign = Math.copySign(1, value) < 0 ? "-" : "";
        double magnitude = Math.abs(value);
        if (Double.isInfinite(value)) {
            return sign + "inf";
        }
        if (magnitude <= 0x1p62 && magnitude == Math.rint(magnitude)) {
            return sign + (long) magnitude;
        }
        BigDecimal decimal = BigDecimal.valueOf(magnitude).stripTrailingZeros();
        int scale = decimal.scale();
        int exponent = decimal.precision() - scale - 1;
        if (scale <= 0 ? scale > -8 : (scale < 7 || Math.abs(exponent) < 4)) {
            return sign + decimal.toPlainString();
        }
        return sign
                + decimal.scaleByPowerOfTen(-exponent).toPlainString()
                + (exponent < 0 ? "e" : "e+")
                + exponent;
    }
}
