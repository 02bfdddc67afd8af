package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.topology.rules.FieldNumbers;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What the arguments of a binding ask of headers. `x-match` is `matchAll` (also if it is missing),
/// `any`, or one of these with `-with-x`; without that, arguments that begin with `x-` ask nothing.
/// A void argument asks that the header is there; numbers are compared by value.
///
/// @param matchAll all must fit, otherwise one of them
record HeaderBindingMatcher(boolean matchAll, List<HeaderCondition> conditions) {

    static final String X_MATCH = "x-match";

    static HeaderBindingMatcher of(FieldTable arguments) {
        String match = arguments.get(X_MATCH) instanceof String text ? text : "all";
        boolean withX = match.endsWith("-with-x");
        List<HeaderCondition> conditions = new ArrayList<>();
        for (Map.Entry<String, Object> argument : arguments.values().entrySet()) {
            String name = argument.getKey();
            if (withX ? !name.equals(X_MATCH) : !name.startsWith("x-")) {
                conditions.add(new HeaderCondition(name, FieldNumbers.comparable(argument.getValue())));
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

    /// @param value comparable, see [FieldNumbers#comparable]
    record HeaderCondition(String name, Object value) {
        boolean isSatisfiedBy(FieldTable headers) {
            Object found = headers.get(name);
            return found != null
                    && (value instanceof FieldValue.Void
                            || value.equals(FieldNumbers.comparable(found)));
        }
    }
}
