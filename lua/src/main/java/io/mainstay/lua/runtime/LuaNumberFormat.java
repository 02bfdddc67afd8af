package io.mainstay.lua.runtime;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Formats numbers as C's `printf` does, rounding the exact binary value. Java's formatter rounds
/// the shortest decimal instead, which gives other digits.
public final class LuaNumberFormat {

    private static final int DEFAULT_PRECISION = 14;

    private LuaNumberFormat() {}

    /// Formats as `tostring` does, with `%.14g`.
    public static String format(LuaBudget budget, double number) {
        return format(budget, number, DEFAULT_PRECISION);
    }

    /// Formats with `%g` and a precision.
    public static String format(LuaBudget budget, double number, int precision) {
        if (precision == DEFAULT_PRECISION
                && Math.abs(number) < 1e14
                && Double.compare(number, (double) (long) number) == 0) {
            budget.step(2);
            return Long.toString((long) number);
        }
        return format(budget, number, 'g', precision, false);
    }

    /// @param conversion `e`, `f` or `g`
    /// @param alternate the flag `#`, which keeps the point and trailing zeros
    public static String format(
            LuaBudget budget, double number, char conversion, int precision, boolean alternate) {
        if (Double.isNaN(number)) {
            // The sign of a NaN depends on the processor.
            return "nan";
        }
        String sign = Double.compare(number, 0.0) < 0 ? "-" : "";
        if (Double.isInfinite(number)) {
            return sign + "inf";
        }
        budget.step(64L + 2L * precision + (number == 0 ? 0 : Math.abs(Math.getExponent(number))));
        BigDecimal exact = new BigDecimal(Math.abs(number));
        if (conversion == 'f') {
            return sign + fixed(exact, precision, alternate, false);
        }
        int digits = conversion == 'e' ? precision + 1 : Math.max(precision, 1);
        BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        int exponent = rounded.precision() - rounded.scale() - 1;
        boolean strip = conversion == 'g' && !alternate;
        if (conversion == 'g' && exponent >= -4 && exponent < digits) {
            return sign + fixed(rounded, digits - 1 - exponent, alternate, strip);
        }
        return sign
                + fixed(rounded.scaleByPowerOfTen(-exponent), digits - 1, alternate, strip)
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }

    private static String fixed(
            BigDecimal value, int decimals, boolean keepPoint, boolean stripZeros) {
        BigDecimal scaled =
                stripZeros
                        ? value.stripTrailingZeros()
                        : value.setScale(decimals, RoundingMode.HALF_EVEN);
        return scaled.toPlainString() + (keepPoint && decimals == 0 ? "." : "");
    }
}
