package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/// A parsed SQL-92 condition over named values. Immutable.
///
/// A missing value makes a comparison unknown. Evaluation takes time proportional to [#predicates] times the length of the values.
public final class Selector {
    public static final int MAX_CHARS = 32 << 10;
    public static final int MAX_PREDICATES = 256;
    public static final int MAX_DEPTH = 32;

    /// ActiveMQ's prefix for a JMS selector that converts a string when it meets a number or a boolean.
    public static final String CONVERT_STRINGS = "convert_string_expressions:";

    private final SelectorExpression condition;
    private final int predicates;

    Selector(SelectorExpression condition, int predicates) {
        this.condition = condition;
        this.predicates = predicates;
    }

    /// Parses RocketMQ's dialect, which converts strings to the type that a comparison needs.
    ///
    /// @throws IllegalArgumentException if the text is invalid or exceeds a limit
    public static Selector parse(String text) {
        return parse(text, false);
    }

    /// Parses the JMS dialect, which has typed values, arithmetic and LIKE.
    ///
    /// @throws IllegalArgumentException if the text is invalid or exceeds a limit
    public static Selector parseJms(String text) {
        return parse(text, true);
    }

    private static Selector parse(String text, boolean isJms) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "The expression has %d characters (max: %d)"
                            .formatted(text.length(), MAX_CHARS));
        }
        return new SelectorParser(text, isJms).parse();
    }

    /// Whether the condition is true, as opposed to false or unknown.
    public boolean matches(Function<String, ? extends @Nullable Object> properties) {
        return Boolean.TRUE.equals(condition.evaluate(properties));
    }

    public int predicates() {
        return predicates;
    }
}
