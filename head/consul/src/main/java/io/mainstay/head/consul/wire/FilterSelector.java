package io.mainstay.head.consul.wire;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// A path such as `Service.Meta.zone`, and the comparisons on it. A path through a list matches if any element does.
final class FilterSelector {
    /// Bounds the compiled size of a pattern, in which counted repetitions are expanded.
    private static final int MAX_PATTERN_SIZE = 20_000;

    private static final int MAX_PATTERN_CHARS = 512;
    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d*,)?(\\d{1,9}),?\\}");

    private final List<String> path;

    /// A value of the selected field's type.
    private final Object example;

    FilterSelector(List<String> path, ResponseFields sample) {
        this.path = path;
        Object value = sample;
        for (String name : path) {
            Object parent =
                    value instanceof List<?> list && !list.isEmpty() ? list.getFirst() : value;
            Object child =
                    parent instanceof ResponseFields fields
                            ? fields.find(name)
                            : parent instanceof Map<?, ?> map && !map.isEmpty()
                                    ? map.values().iterator().next()
                                    : null;
            if (child == null) {
                throw invalid("Selector \"%s\" is not valid".formatted(String.join(".", path)));
            }
            value = child;
        }
        example = value;
    }

    static ConsulException invalid(String reason) {
        return ConsulException.invalid("Failed to create boolean expression evaluator: " + reason);
    }

    Predicate<ResponseFields> isEqualTo(String operand, boolean isNegated) {
        require(
                example instanceof String
                        || (example instanceof Number && operand.matches("0|-?[1-9]\\d*"))
                        || (example instanceof Boolean && operand.matches("true|false")));
        return test(value -> value.toString().equals(operand), false, isNegated);
    }

    Predicate<ResponseFields> contains(String operand, boolean isNegated) {
        require(
                example instanceof String
                        || example instanceof Map
                        || (example instanceof List<?> list
                                && list.stream().allMatch(String.class::isInstance)));
        return test(
                value ->
                        switch (value) {
                            case Map<?, ?> map -> map.containsKey(operand);
                            case List<?> list -> list.contains(operand);
                            default -> value.toString().contains(operand);
                        },
                false,
                isNegated);
    }

    Predicate<ResponseFields> isEmpty(boolean isNegated) {
        require(example instanceof String || example instanceof Map || example instanceof List);
        return test(
                value -> value.equals("") || value.equals(Map.of()) || value.equals(List.of()),
                true,
                isNegated);
    }

    Predicate<ResponseFields> matches(String regex, boolean isNegated) {
        require(example instanceof String);
        double size = regex.length();
        for (Matcher repetition = REPETITION.matcher(regex); repetition.find(); ) {
            size *= Math.max(1, Integer.parseInt(repetition.group(1)));
        }
        if (regex.length() > MAX_PATTERN_CHARS || size > MAX_PATTERN_SIZE) {
            throw invalid(
                    "the regular expression is too long, or has too many counted repetitions");
        }
        try {
            Pattern pattern = Pattern.compile(regex);
            return test(value -> pattern.matcher(value.toString()).find(), false, isNegated);
        } catch (PatternSyntaxException malformed) {
            throw invalid(String.valueOf(malformed.getMessage()));
        }
    }

    private void require(boolean isValid) {
        if (!isValid) {
            throw invalid(
                    "Invalid match operator or value for selector \"%s\""
                            .formatted(String.join(".", path)));
        }
    }

    private Predicate<ResponseFields> test(
            Predicate<Object> comparison, boolean ifAbsent, boolean isNegated) {
        Predicate<Object> test = isNegated ? comparison.negate() : comparison;
        return item -> walk(item, 0, test, ifAbsent != isNegated);
    }

    private boolean walk(
            @Nullable Object value, int depth, Predicate<Object> test, boolean ifAbsent) {
        if (value == null) {
            return ifAbsent;
        }
        if (depth == path.size()) {
            return test.test(value);
        }
        return switch (value) {
            case List<?> list -> list.stream().anyMatch(each -> walk(each, depth, test, ifAbsent));
            case Map<?, ?> map -> walk(map.get(path.get(depth)), depth + 1, test, ifAbsent);
            case ResponseFields fields ->
                    walk(fields.find(path.get(depth)), depth + 1, test, ifAbsent);
            default -> ifAbsent;
        };
    }
}
