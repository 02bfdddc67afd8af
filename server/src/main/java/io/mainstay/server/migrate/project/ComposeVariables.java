package io.mainstay.server.migrate.project;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Interpolates the variables of Compose files.
public final class ComposeVariables {
    /// Encloses the name of a variable without a value, which matters only if the plan needs it.
    private static final String UNSET = "\uE0A8";

    private static final int MAX_NESTING = 16;
    private static final int MAX_VALUE_CHARS = 65_536;
    private static final Pattern REFERENCE =
            Pattern.compile("\\$(?:\\$|([A-Za-z_]\\w*)|\\{([A-Za-z_]\\w*)(?:}|(:?)([-+?])))");

    private ComposeVariables() {}

    static String interpolate(String text, Map<String, String> variables) {
        return interpolate(text, variables, 0);
    }

    private static String interpolate(String text, Map<String, String> variables, int depth) {
        if (depth > MAX_NESTING) {
            throw new CliException(
                    ExitCode.USAGE,
                    "Compose variables are nested more than %d levels deep".formatted(MAX_NESTING));
        }
        StringBuilder result = new StringBuilder();
        Matcher match = REFERENCE.matcher(text);
        int from = 0;
        while (match.find(from)) {
            int close = match.group(4) == null ? match.end() - 1 : closingBrace(text, match.end());
            if (close < 0) {
                break;
            }
            result.append(text, from, match.start());
            from = close + 1;
            String name = match.group(1) != null ? match.group(1) : match.group(2);
            if (name == null) {
                result.append('$');
                continue;
            }
            String value = variables.getOrDefault(name, unset(name));
            boolean isSet =
                    variables.containsKey(name) && !(value.isEmpty() && ":".equals(match.group(3)));
            result.append(
                    switch (String.valueOf(match.group(4))) {
                        case "-" ->
                                isSet
                                        ? value
                                        : interpolate(
                                                text.substring(match.end(), close),
                                                variables,
                                                depth + 1);
                        case "+" ->
                                isSet
                                        ? interpolate(
                                                text.substring(match.end(), close),
                                                variables,
                                                depth + 1)
                                        : "";
                        case "?" -> isSet ? value : unset(name);
                        default -> value;
                    });
            if (result.length() > MAX_VALUE_CHARS) {
                throw new CliException(
                        ExitCode.USAGE,
                        "a value with the Compose variable %s expands to more than %d characters"
                                .formatted(name, MAX_VALUE_CHARS));
            }
        }
        return result.append(text, from, text.length()).toString();
    }

    /// Like Compose, falls back to the last brace if they are not balanced.
    private static int closingBrace(String text, int from) {
        int open = 1;
        for (int i = from; i < text.length(); i++) {
            open += text.charAt(i) == '{' ? 1 : text.charAt(i) == '}' ? -1 : 0;
            if (open == 0) {
                return i;
            }
        }
        int last = text.lastIndexOf('}');
        return last >= from ? last : -1;
    }

    /// Returns the value of a variable that only the user's shell can supply.
    static String unset(String name) {
        return UNSET + name + UNSET;
    }

    public static boolean isResolved(String value) {
        return !value.contains(UNSET);
    }

    /// Returns the name of the first variable without a value in an unresolved string.
    public static String firstUnset(String value) {
        return value.split(UNSET, 3)[1];
    }

    /// Writes the variables without a value as `${NAME}`.
    public static String withPlaceholders(String value) {
        return value.replaceAll(unset("([\\w.-]+)"), "\\${$1}");
    }

    /// Takes the variables without a value for empty.
    public static String withoutUnset(String value) {
        return value.replaceAll(unset("[\\w.-]+"), "");
    }
}
