package io.mainstay.keyspace.rules.family;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.CommandException;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Arithmetic on numbers that are stored as strings.
///
/// Redis adds fractions in the platform's `long double`. Here they are decimals of 34 digits with
/// the same range, and are written with at most 17 decimal places as in Redis.
final class Counters {

    private static final int MAX_EXPONENT = 4931;
    private static final int DECIMAL_PLACES = 17;
    private static final int STEPS_PER_DIGIT = 16;

    private Counters() {}

    /// Adds to a stored integer; an absent one counts as 0.
    static long add(byte @Nullable [] stored, long increment, String notAnInteger) {
        Long value = stored == null ? Long.valueOf(0) : RedisNumbers.parseLong(stored);
        if (value == null) {
            throw CommandException.of(notAnInteger);
        }
        if (increment < 0
                ? value < Long.MIN_VALUE - increment
                : value > Long.MAX_VALUE - increment) {
            throw CommandException.of("increment or decrement would overflow");
        }
        return value + increment;
    }

    /// Parses a decimal; an absent one counts as 0. Returns null for an infinity.
    static @Nullable BigDecimal parse(Budget budget, byte @Nullable [] bytes, String notAFloat) {
        if (bytes == null) {
            return BigDecimal.ZERO;
        }
        budget.charge((long) bytes.length * STEPS_PER_DIGIT);
        String text = Bytes.latin1(bytes);
        if (!RedisNumbers.isDecimal(text)) {
            if (Double.isInfinite(RedisNumbers.parseDouble(bytes))) {
                return null;
            }
            throw CommandException.of(notAFloat);
        }
        BigDecimal value;
        try {
            value = new BigDecimal(text, MathContext.DECIMAL128);
        } catch (NumberFormatException | ArithmeticException _) {
            throw CommandException.of(notAFloat);
        }
        if (Math.abs(exponent(value)) > MAX_EXPONENT) {
            throw CommandException.of(notAFloat);
        }
        budget.charge(Math.abs(exponent(value)) * STEPS_PER_DIGIT);
        return value;
    }

    /// Adds two results of [#parse].
    static byte[] add(@Nullable BigDecimal value, @Nullable BigDecimal increment) {
        BigDecimal sum =
                value == null || increment == null
                        ? null
                        : value.add(increment, MathContext.DECIMAL128);
        if (sum == null || exponent(sum) > MAX_EXPONENT) {
            throw CommandException.of("increment would produce NaN or Infinity");
        }
        BigDecimal rounded =
                sum.setScale(Math.min(sum.scale(), DECIMAL_PLACES), RoundingMode.HALF_EVEN);
        return Bytes.latin1(rounded.stripTrailingZeros().toPlainString());
    }

    private static long exponent(BigDecimal value) {
        return (long) value.precision() - value.scale() - 1;
    }
}
