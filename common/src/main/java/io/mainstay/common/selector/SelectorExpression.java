package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// A node of a selector's syntax tree.
sealed interface SelectorExpression {
    /// Returns a literal, a property or a result; `null` means unknown.
    @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties);

    record Literal(Object value) implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            return value;
        }
    }

    record Property(String name) implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            return properties.apply(name);
        }
    }

    /// @param decisive the value of one operand that decides the result: true for OR, false for AND
    record Junction(boolean decisive, List<SelectorExpression> operands)
            implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            Boolean result = !decisive;
            for (SelectorExpression operand : operands) {
                Object value = operand.evaluate(properties);
                if (value == null) {
                    result = null;
                } else if (value.equals(true) == decisive) {
                    return decisive;
                }
            }
            return result;
        }
    }

    record Not(SelectorExpression operand) implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            Object value = operand.evaluate(properties);
            return value == null ? null : !value.equals(true);
        }
    }

    record IsNull(SelectorExpression operand) implements SelectorExpression {
        @Override
        public Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            return operand.evaluate(properties) == null;
        }
    }

    /// Converts a string to the other operand's type. As in ActiveMQ and RocketMQ, a missing right operand is a value that equals only a missing one.
    record Equal(SelectorExpression left, SelectorExpression right) implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            Object a = left.evaluate(properties);
            Object b = right.evaluate(properties);
            if (b == null) {
                return a == null;
            }
            if (a == null) {
                return null;
            }
            if (a instanceof Number || b instanceof Number) {
                return compare(a, b, sign -> sign == 0);
            }
            return a instanceof Boolean || b instanceof Boolean
                    ? Boolean.parseBoolean(a.toString()) == Boolean.parseBoolean(b.toString())
                    : a.equals(b);
        }
    }

    /// Applies one of the [JmsOperators].
    record Binary(
            SelectorExpression left,
            JmsOperators.Operator operator,
            SelectorExpression right,
            boolean isCondition)
            implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            return operator.apply(left.evaluate(properties), right.evaluate(properties));
        }
    }

    /// Compares two numbers.
    record Ordering(SelectorExpression left, IntPredicate sign, SelectorExpression right)
            implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            return compare(left.evaluate(properties), right.evaluate(properties), sign);
        }
    }

    /// @param otherwise the result if the operand is not a string
    record StringTest(
            SelectorExpression operand, Predicate<String> test, @Nullable Boolean otherwise)
            implements SelectorExpression {
        @Override
        public @Nullable Object evaluate(Function<String, ? extends @Nullable Object> properties) {
            if (operand.evaluate(properties) instanceof String value) {
                return test.test(value);
            }
            return otherwise;
        }
    }

    private static @Nullable Boolean compare(
            @Nullable Object left, @Nullable Object right, IntPredicate sign) {
        if (!((left instanceof String text ? SelectorLexer.parseNumber(text) : left)
                        instanceof Number a)
                || !((right instanceof String other ? SelectorLexer.parseNumber(other) : right)
                        instanceof Number b)) {
            return null;
        }
        return sign.test(
                a instanceof Long x && b instanceof Long y
                        ? x.compareTo(y)
                        : Double.compare(a.doubleValue(), b.doubleValue()));
    }
}
