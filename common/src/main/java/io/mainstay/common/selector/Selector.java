package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

import java.util.Set;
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

    enum Dialect {
        ROCKETMQ,
        JMS,
        AMQP
    }

    private final SelectorExpression condition;
    private final Set<String> names;
    private final int predicates;

    Selector(SelectorExpression condition, int predicates, Set<String> names) {
        this.names = Set.copyOf(names);
        this.condition = condition;
        this.predicates = predicates;
    }

    /// Parses RocketMQ's dialect, which converts strings to the type that a comparison needs.
    ///
    /// @throws IllegalArgumentException if the text is invalid or exceeds a limit
    public static Selector parse(String text) {
        return parse(text, Dialect.ROCKETMQ);
    }

    /// Parses the JMS dialect, which has typed values, arithmetic and LIKE.
    ///
    /// @throws IllegalArgumentException if the text is invalid or exceeds a limit
    public static Selector parseJms(String text) {
        return parse(text, Dialect.JMS);
    }

    /// Parses an AMQP SQL filter. Names keep their section and brackets, as in `p.subject` and `[a b]`.
    /// The current time is the value of the name `UTC()`. Binary values are `ByteBuffer`s.
    ///
    /// @throws IllegalArgumentException if the text is invalid or exceeds a limit
    public static Selector parseAmqp(String text) {
        return parse(text, Dialect.AMQP);
    }

    private static Selector parse(String text, Dialect dialect) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "The expression has %d characters (max: %d)"
                            .formatted(text.length(), MAX_CHARS));
        }
        return new SelectorParser(text, dialect).parse();
    }

    /// Whether the condition is true, as opposed to false or unknown.
    public boolean matches(Function<String, ? extends @Nullable Object> properties) {
        return Boolean.TRUE.equals(condition.evaluate(properties));
    }

    public int predicates() {
        return predicates;
    }

    /// Returns the names that the condition reads.
    public Set<String> names() {
        return names;
    }
}
