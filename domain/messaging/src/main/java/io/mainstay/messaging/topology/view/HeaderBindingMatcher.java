package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.topology.rules.FieldNumbers;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Matches message headers against the arguments of a headers-exchange binding.
///
/// `x-match` is `matchAll` (the default), `any`, or one of these with the suffix `-with-x`. Without
/// the suffix, arguments that start with `x-` are ignored. A void argument requires only that the
/// header is present. Numbers are compared by value.
///
/// @param matchAll whether all conditions must hold, rather than at least one
record HeaderBindingMatcher(boolean matchAll, List<HeaderCondition> conditions) {

    static final String X_MATCH = "x-match";

    static HeaderBindingMatcher of(FieldTable arguments) {
        String match = arguments.get(X_MATCH) instanceof String text ? text : "all";
        boolean withX = match.endsWith("-with-x");
        List<HeaderCondition> conditions = new ArrayList<>();
        for (Map.Entry<String, Object> argument : arguments.values().entrySet()) {
            String name = argument.getKey();
            if (withX ? !name.equals(X_MATCH) : !name.startsWith("x-")) {
                conditions.add(
                        new HeaderCondition(name, FieldNumbers.comparable(argument.getValue())));
            }
        }
        return new HeaderBindingMatcher(!match.startsWith("any"), List.copyOf(conditions));
    }

    boolean matches(FieldTable headers) {
        for (HeaderCondition condition : conditions) {
            if (condition.isSatisfiedBy(headers) != matchAll) {
                return !matchAll;
            }
        }
        return matchAll;
    }

    /// @param value normalized by [FieldNumbers#comparable]
    record HeaderCondition(String name, Object value) {
        boolean isSatisfiedBy(FieldTable headers) {
            Object found = headers.get(name);
            return found != null
                    && (value instanceof FieldValue.Void
                            || value.equals(FieldNumbers.comparable(found)));
        }
    }
}
