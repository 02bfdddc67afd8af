package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

import java.util.function.IntPredicate;

/// The comparisons and arithmetic of JMS selectors, as ActiveMQ evaluates them. Values of different types are never converted, except between numbers. `null` means unknown.
final class JmsOperators {
    interface Operator {
        @Nullable Object apply(@Nullable Object left, @Nullable Object right);
    }

    private JmsOperators() {}

    static @Nullable Boolean equal(@Nullable Object left, @Nullable Object right) {
        if (right == null) {
            return left == null;
        }
        if (left instanceof Number a && right instanceof Number b) {
            return compare(a, b) == 0;
        }
        return left == null ? null : left.equals(right);
    }

    static Operator ordering(IntPredicate sign) {
        return (left, right) -> {
            if (left == null || right == null) {
                return null;
            }
            if (left instanceof String a && right instanceof String b) {
                return sign.test(a.compareTo(b));
            }
            return left instanceof Number a
                    && right instanceof Number b
                    && sign.test(compare(a, b));
        };
    }

    /// @param symbol one of `+ - * / %`. Division has a floating-point result
    static Operator arithmetic(char symbol) {
        return (left, right) ->
                left instanceof Number a && right instanceof Number b
                        ? calculate(a, symbol, b)
                        : null;
    }

    private static Number calculate(Number a, char symbol, Number b) {
        if (isInteger(a) && isInteger(b) && symbol != '/' && symbol != '%') {
            return switch (symbol) {
                case '+' -> a.longValue() + b.longValue();
                case '-' -> a.longValue() - b.longValue();
                default -> a.longValue() * b.longValue();
            };
        }
        return switch (symbol) {
            case '+' -> a.doubleValue() + b.doubleValue();
            case '-' -> a.doubleValue() - b.doubleValue();
            case '*' -> a.doubleValue() * b.doubleValue();
            case '/' -> a.doubleValue() / b.doubleValue();
            default -> a.doubleValue() % b.doubleValue();
        };
    }

    private static int compare(Number a, Number b) {
        return isInteger(a) && isInteger(b)
                ? Long.compare(a.longValue(), b.longValue())
                : Double.compare(a.doubleValue(), b.doubleValue());
    }

    static boolean isInteger(Number number) {
        return number instanceof Long
                || number instanceof Integer
                || number instanceof Short
                || number instanceof Byte;
    }

    /// Converts a string operand to the type of the other one, and for arithmetic to a number.
    static Operator convertingStrings(Operator operator, boolean isArithmetic) {
        return (left, right) ->
                operator.apply(
                        convert(left, isArithmetic ? 0 : right),
                        convert(right, isArithmetic ? 0 : left));
    }

    private static @Nullable Object convert(@Nullable Object value, @Nullable Object other) {
        if (!(value instanceof String text)) {
            return value;
        }
        if (other instanceof Boolean) {
            return Boolean.valueOf(text);
        }
        return other instanceof Number && SelectorLexer.parseNumber(text) instanceof Number number
                ? number
                : text;
    }
}
