package io.mainstay.head.consul.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Parses the `filter` parameter.
/// ```
/// or     and {"or" and}
/// and    term {"and" term}
/// term   "not" term | "(" or ")" | value ["not"] "in" selector
///        | selector ("==" | "!=" | ["not"] "contains" | ["not"] "matches") value
///        | selector "is" ["not"] "empty"
/// ```
public final class FilterExpression {
    private static final int MAX_TERMS = 128;

    private final String text;
    private final ResponseFields sample;
    private int position;
    private int terms;

    private FilterExpression(String text, ResponseFields sample) {
        this.text = text;
        this.sample = sample;
    }

    /// @param sample an item in which every list and map has an element; it defines the valid selectors
    public static Predicate<ResponseFields> parse(String text, ResponseFields sample) {
        FilterExpression parser = new FilterExpression(text, sample);
        Predicate<ResponseFields> result = parser.or();
        if (parser.peek() != -1) {
            throw parser.expected("\"and\", \"or\" or the end");
        }
        return result;
    }

    private Predicate<ResponseFields> or() {
        Predicate<ResponseFields> left = and();
        return accept("or") ? left.or(or()) : left;
    }

    private Predicate<ResponseFields> and() {
        Predicate<ResponseFields> left = term();
        return accept("and") ? left.and(and()) : left;
    }

    private Predicate<ResponseFields> term() {
        if (++terms > MAX_TERMS) {
            throw FilterSelector.invalid("more than " + MAX_TERMS + " terms");
        }
        if (accept("not")) {
            return term().negate();
        }
        if (accept("(")) {
            Predicate<ResponseFields> inner = or();
            require(")");
            return inner;
        }
        List<String> left = path();
        boolean isNegated = accept("not");
        if (accept("in")) {
            return new FilterSelector(path(), sample).contains(String.join(".", left), isNegated);
        }
        FilterSelector selector = new FilterSelector(left, sample);
        if (accept("contains")) {
            return selector.contains(value(), isNegated);
        }
        if (accept("matches")) {
            return selector.matches(value(), isNegated);
        }
        if (isNegated) {
            throw expected("\"in\", \"contains\" or \"matches\"");
        }
        if (accept("is")) {
            isNegated = accept("not");
            require("empty");
            return selector.isEmpty(isNegated);
        }
        isNegated = accept("!=");
        if (!isNegated) {
            require("==");
        }
        return selector.isEqualTo(value(), isNegated);
    }

    private String value() {
        return String.join(".", path());
    }

    private List<String> path() {
        List<String> path = new ArrayList<>(List.of(word()));
        while (true) {
            if (accept(".")) {
                path.add(word());
            } else if (accept("[")) {
                path.add(word());
                require("]");
            } else {
                return path;
            }
        }
    }

    private String word() {
        int first = peek();
        if (first == '"' || first == '`') {
            return quoted((char) first);
        }
        int start = position;
        while (isWordChar(position)) {
            position++;
        }
        if (position == start) {
            throw expected("a selector or a value");
        }
        return text.substring(start, position);
    }

    private String quoted(char quote) {
        int start = ++position;
        while (position < text.length() && text.charAt(position) != quote) {
            position += quote == '"' && text.charAt(position) == '\\' ? 2 : 1;
        }
        if (position >= text.length()) {
            throw expected("the end of the string");
        }
        String content = text.substring(start, position++);
        try {
            return quote == '"' ? content.translateEscapes() : content;
        } catch (IllegalArgumentException invalid) {
            throw expected("a string with valid escapes");
        }
    }

    private boolean isWordChar(int at) {
        return at < text.length()
                && (Character.isLetterOrDigit(text.charAt(at))
                        || "_-/".indexOf(text.charAt(at)) >= 0);
    }

    private int peek() {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
        return position < text.length() ? text.charAt(position) : -1;
    }

    private boolean accept(String token) {
        boolean isNext =
                peek() != -1
                        && text.startsWith(token, position)
                        && !(isWordChar(position) && isWordChar(position + token.length()));
        position += isNext ? token.length() : 0;
        return isNext;
    }

    private void require(String token) {
        if (!accept(token)) {
            throw expected('"' + token + '"');
        }
    }

    private ConsulException expected(String what) {
        return FilterSelector.invalid("expected %s at position %d".formatted(what, position));
    }
}
