package io.mainstay.rocketmq.api;

import io.mainstay.common.selector.Selector;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/// A subscription's filter: a list of tags such as `paid || shipped`, or an SQL92 condition. Immutable.
public final class MessageFilter {
    public static final String TAG = "TAG";
    public static final String SQL92 = "SQL92";
    public static final MessageFilter ALL = new MessageFilter("*", Set.of(), null);

    private final String expression;
    private final Set<String> tags;
    private final @Nullable Selector selector;

    private MessageFilter(String expression, Set<String> tags, @Nullable Selector selector) {
        this.expression = expression;
        this.tags = tags;
        this.selector = selector;
    }

    /// @param type [#TAG], which is the default, or [#SQL92]
    /// @throws IllegalArgumentException with a message for the client
    public static MessageFilter parse(@Nullable String type, @Nullable String expression) {
        String text = expression == null ? "" : expression;
        if (SQL92.equals(type)) {
            return new MessageFilter(text, Set.of(), Selector.parse(text));
        }
        if (type != null && !type.isEmpty() && !type.equals(TAG)) {
            throw new IllegalArgumentException(
                    "Unknown filter type '%.64s' (allowed: TAG, SQL92)".formatted(type));
        }
        if (text.length() > Selector.MAX_CHARS) {
            throw new IllegalArgumentException(
                    "The tag filter has %d characters (max: %d)"
                            .formatted(text.length(), Selector.MAX_CHARS));
        }
        if (text.isBlank() || text.trim().equals("*")) {
            return ALL;
        }
        Set<String> tags = new HashSet<>();
        for (String tag : text.split("\\|\\|", -1)) {
            tags.add(tag.trim());
        }
        tags.remove("");
        if (tags.isEmpty()) {
            throw new IllegalArgumentException(
                    "The tag filter names no tag; use * for all messages");
        }
        return new MessageFilter(text, tags, null);
    }

    /// @param properties the message's properties by name, with its tag as `TAGS`
    public boolean matches(Function<String, @Nullable String> properties) {
        return selector != null
                ? selector.matches(properties)
                : tags.isEmpty() || tags.contains(properties.apply("TAGS"));
    }

    /// Whether this filter is known to match every message that the other one does.
    public boolean covers(MessageFilter other) {
        return isAll() || (!other.tags.isEmpty() && tags.containsAll(other.tags));
    }

    public boolean isAll() {
        return selector == null && tags.isEmpty();
    }

    public String type() {
        return selector == null ? TAG : SQL92;
    }

    public String expression() {
        return expression;
    }

    /// Returns the maximum number of comparisons for one message; at least 1.
    public int cost() {
        return selector == null ? 1 : selector.predicates();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MessageFilter filter
                && type().equals(filter.type())
                && expression.equals(filter.expression);
    }

    @Override
    public int hashCode() {
        return expression.hashCode();
    }

    @Override
    public String toString() {
        return type() + " " + expression;
    }
}
