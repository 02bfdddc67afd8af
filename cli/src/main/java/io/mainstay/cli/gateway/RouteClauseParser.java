package io.mainstay.cli.gateway;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Converts a predicate or filter from the text that the admin API returns to the form that it
/// accepts.
///
/// The API reads a string as the short form, `Name=a,b`. It prints named arguments as
/// `Name=key: a, other: b`, which must be sent back as an object. If a value itself contains
/// `, word: `, it is split there, and the node rejects the unknown argument.
final class RouteClauseParser {

    private static final String KEY = "[\\w.\\[\\]-]+: ";
    private static final Pattern FIRST_KEY = Pattern.compile(KEY);
    private static final Pattern SEPARATOR = Pattern.compile(", (?=" + KEY + ")");

    /// Filters that take any strings and ignore argument names. For these, the node cannot reject
    /// a positional `a: b` that was mistaken for a named argument.
    private static final Pattern IGNORES_NAMES =
            Pattern.compile("AddRequestHeadersIfNotPresent|Require(Role|Scope)|RemoveJson.*");

    /// Clauses that ignore argument names and depend on the order of their arguments.
    private static final Pattern ORDERED =
            Pattern.compile("AddRequestHeadersIfNotPresent|Host|Path|RemoveJson.*");

    /// Replaces the values of request filters for users who may not change routes.
    private static final String MASK = "***";

    private RouteClauseParser() {}

    /// @param option the option that replaces this clause, for the error message
    /// @throws CliException if the text is redacted or ambiguous
    static Object parse(String text, String option) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            return text;
        }
        String name = text.substring(0, equals);
        String arguments = text.substring(equals + 1);
        if (!FIRST_KEY.matcher(arguments).lookingAt()) {
            List<String> values = List.of(arguments.split(",", -1));
            // The short form would strip or drop these values.
            if (values.stream()
                    .anyMatch(value -> value.isEmpty() || !value.equals(value.strip()))) {
                throw ambiguous(name, option);
            }
            requireUnredacted(name, values);
            return text;
        }
        Map<String, String> named = new LinkedHashMap<>();
        for (String argument : SEPARATOR.split(arguments, -1)) {
            String[] pair = argument.split(": ", 2);
            if (named.put(pair[0], pair[1]) != null) {
                throw ambiguous(name, option);
            }
        }
        requireUnredacted(name, named.values());
        if (named.size() == 1 && IGNORES_NAMES.matcher(name).matches()) {
            throw ambiguous(name, option);
        }
        return Map.of(
                "name", name, "args", ORDERED.matcher(name).matches() ? keepOrder(named) : named);
    }

    /// The API sorts an object's arguments by name. Numbers the names if that would reorder them.
    private static Map<String, String> keepOrder(Map<String, String> named) {
        List<String> keys = List.copyOf(named.keySet());
        if (keys.equals(keys.stream().sorted().toList())) {
            return named;
        }
        Map<String, String> numbered = new LinkedHashMap<>();
        named.forEach(
                (key, value) ->
                        numbered.put(
                                String.format(Locale.ROOT, "%04d.%s", numbered.size(), key),
                                value));
        return numbered;
    }

    private static void requireUnredacted(String name, Collection<String> values) {
        if (name.contains("Request") && values.contains(MASK)) {
            throw new CliException(
                    ExitCode.AUTH,
                    "cannot keep the filter %s: the node redacts its values for a user who may not change routes"
                            .formatted(TextTable.text(name)));
        }
    }

    private static CliException ambiguous(String name, String option) {
        return new CliException(
                ExitCode.USAGE,
                "cannot keep %s: the node's text of its arguments is ambiguous. Replace the list with %s, or use 'mainstay route import --add'"
                        .formatted(TextTable.text(name), option));
    }
}
