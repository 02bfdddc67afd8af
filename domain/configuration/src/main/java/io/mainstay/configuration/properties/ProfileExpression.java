package io.mainstay.configuration.properties;

import java.util.Set;

/// Evaluates the value of `spring.config.activate.on-profile`.
public final class ProfileExpression {
    private static final int MAX_EXPRESSION_CHARS = 1_000;

    /// Markers that replace a parenthesized expression once it has been evaluated.
    private static final String TRUE = "\u0001";

    private static final String FALSE = "\u0002";

    private ProfileExpression() {}

    /// Evaluates `a & (b | !c)`, the innermost parentheses first.
    ///
    /// @throws IllegalArgumentException if the expression is malformed
    public static boolean matches(String expression, Set<String> active) {
        if (expression.length() > MAX_EXPRESSION_CHARS) {
            throw new IllegalArgumentException("more than " + MAX_EXPRESSION_CHARS + " characters");
        }
        String rest = expression;
        for (int open = rest.lastIndexOf('('); open >= 0; open = rest.lastIndexOf('(')) {
            int close = rest.indexOf(')', open);
            if (close < 0) {
                throw new IllegalArgumentException("unclosed (");
            }
            boolean inner = matchesFlat(rest.substring(open + 1, close), active);
            rest = rest.substring(0, open) + (inner ? TRUE : FALSE) + rest.substring(close + 1);
        }
        return matchesFlat(rest, active);
    }

    private static boolean matchesFlat(String expression, Set<String> active) {
        boolean all = expression.contains("&");
        if (all && expression.contains("|")) {
            throw new IllegalArgumentException("mixing & and | requires parentheses");
        }
        boolean result = all;
        for (String operand : expression.split("[&|]", -1)) {
            String name = operand.strip();
            boolean negated = name.startsWith("!");
            name = negated ? name.substring(1).strip() : name;
            if (name.isEmpty() || name.contains(")") || name.contains("!")) {
                throw new IllegalArgumentException("a profile name is missing or malformed");
            }
            boolean matched = negated != (name.equals(TRUE) || active.contains(name));
            result = all ? result && matched : result || matched;
        }
        return result;
    }
}
