package io.mainstay.server.migrate.project;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Interpolates the variables of Compose files, and reads `.env` files.
public final class ComposeVariables {
    /// Encloses the name of a variable without a value, which matters only if the plan needs it.
    private static final String UNSET = "\uE0A8";

    private static final String DOLLAR = "\uE0A9";
    private static final int MAX_NESTING = 5;
    private static final int MAX_VALUE_CHARS = 65_536;
    private static final Pattern INNERMOST =
            Pattern.compile("\\$([A-Za-z_]\\w*)|\\$\\{(\\w+)(?:(:?)([-+?])([^$}]*))?}");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("\\h*(?:export\\h+)?([\\w.-]+)\\h*[=:]\\h*(.*?)\\h*");

    private ComposeVariables() {}

    static String interpolate(String text, Map<String, String> variables) {
        String result = text.replace("$$", DOLLAR);
        for (int i = 0; i < MAX_NESTING && result.contains("$"); i++) {
            Matcher match = INNERMOST.matcher(result);
            StringBuilder expanded = new StringBuilder();
            while (match.find()) {
                match.appendReplacement(expanded, "");
                expanded.append(valueOf(match, variables).replace("$", DOLLAR));
                if (expanded.length() > MAX_VALUE_CHARS) {
                    throw new CliException(
                            ExitCode.USAGE,
                            "a value with the Compose variable %s expands to more than %d characters"
                                    .formatted(
                                            Objects.requireNonNullElse(
                                                    match.group(1), match.group(2)),
                                            MAX_VALUE_CHARS));
                }
            }
            result = match.appendTail(expanded).toString();
        }
        return result.replace(DOLLAR, "$");
    }

    private static String valueOf(Matcher match, Map<String, String> variables) {
        String name = Objects.requireNonNullElse(match.group(1), match.group(2));
        String value = variables.getOrDefault(name, UNSET + name + UNSET);
        boolean isSet =
                variables.containsKey(name) && !(value.isEmpty() && ":".equals(match.group(3)));
        return switch (String.valueOf(match.group(4))) {
            case "-" -> isSet ? value : match.group(5);
            case "+" -> isSet ? match.group(5) : "";
            default -> value;
        };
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
        return value.replaceAll(UNSET + "(\\w+)" + UNSET, "\\${$1}");
    }

    static Map<String, String> readEnvFile(
            ProjectFiles files, Path file, Map<String, String> outer) {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> visible = new HashMap<>(outer);
        List<String> lines = files.text(file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher line = ASSIGNMENT.matcher(lines.get(i));
            if (line.matches()) {
                String raw = line.group(2);
                String value =
                        raw.matches("['\"].*")
                                ? ShellWords.split(raw).getFirst()
                                : raw.replaceFirst("\\h+#.*", "");
                value = raw.startsWith("'") ? value : interpolate(value, visible);
                values.put(line.group(1), value);
                visible.put(line.group(1), outer.getOrDefault(line.group(1), value));
            } else if (!lines.get(i).matches("\\h*(#.*|\\w*\\h*)")) {
                throw files.invalid(file, i + 1, "expected NAME=VALUE on one line");
            }
        }
        return values;
    }
}
