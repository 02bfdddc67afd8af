package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

/// The operators of AMQP SQL filters. Unlike with the [JmsOperators], a comparison with a missing
/// value and a division by zero are unknown, and only integers have a remainder.
final class AmqpOperators {
    private AmqpOperators() {}

    static @Nullable Boolean equal(@Nullable Object left, @Nullable Object right) {
        return left != null && right != null ? JmsOperators.equal(left, right) : null;
    }

    static JmsOperators.Operator arithmetic(char symbol) {
        if (symbol != '/' && symbol != '%') {
            return JmsOperators.arithmetic(symbol);
        }
        return (left, right) ->
                left instanceof Number a && right instanceof Number b && b.doubleValue() != 0
                        ? divide(a, symbol, b)
                        : null;
    }

    private static @Nullable Number divide(Number a, char symbol, Number b) {
        if (symbol == '/') {
            return a.doubleValue() / b.doubleValue();
        }
        return JmsOperators.isInteger(a) && JmsOperators.isInteger(b)
                ? a.longValue() % b.longValue()
                : null;
    }
}
