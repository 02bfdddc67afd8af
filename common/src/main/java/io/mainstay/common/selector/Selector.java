package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/// A parsed SQL-92 condition over named string values. Immutable.
///
/// A missing value, or one that is not a number where a number is needed, makes a comparison unknown. Evaluation takes time proportional to [#predicates] times the length of the values.
public final class Selector {
    public static final int MAX_CHARS = 32 << 10;
    public static final int MAX_PREDICATES = 256;
    public static final int MAX_DEPTH = 32;

    private final SelectorExpression condition;
    private final int predicates;

    Selector(SelectorExpression condition, int predicates) {
        this.condition = condition;
        this.predicates = predicates;
    }

    /// @throws IllegalArgumentException if the text is invalid or exceeds a limit
    public static Selector parse(String text) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "The expression has %d characters (max: %d)"
                            .formatted(text.length(), MAX_CHARS));
        }
        return new SelectorParser(text).parse();
    }

    /// Whether the condition is true, as opposed to false or unknown.
    public boolean matches(Function<String, @Nullable String> properties) {
        return Boolean.TRUE.equals(condition.evaluate(properties));
    }

    public int predicates() {
        return predicates;
    }
}
