package io.mainstay.cli.gateway;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Copies a route's predicates or filters from a response to a request.
final class RouteClauses {

    static final String PREDICATES = "predicateClauses";
    static final String FILTERS = "filterClauses";

    private static final String POSITIONAL_PREFIX = "_genkey_";

    /// Clauses that ignore argument names and depend on the order of their arguments.
    private static final Pattern ORDERED =
            Pattern.compile("AddRequestHeadersIfNotPresent|Host|Path|RemoveJson.*");

    private RouteClauses() {}

    /// @param field [#PREDICATES] or [#FILTERS]
    /// @throws CliException if the node does not return the field, or has redacted a value
    static List<Object> copy(@Nullable Object route, String field) {
        return CliJson.list(UpdateSupport.requireCurrent(route, field), field).stream()
                .map(RouteClauses::copyClause)
                .toList();
    }

    private static Object copyClause(@Nullable Object clause) {
        String name = String.valueOf(UpdateSupport.requireCurrent(clause, "name"));
        if (CliJson.member(clause, "redacted") != null) {
            throw new CliException(
                    ExitCode.AUTH,
                    "cannot keep the filter %s: the node redacts its values for a user who may not change routes"
                            .formatted(TextTable.text(name)));
        }
        Map<?, ?> args = (Map<?, ?>) UpdateSupport.requireCurrent(clause, "args");
        return Map.of("name", name, "args", keepOrder(name, args));
    }

    /// A node may sort an object's arguments by name, which also puts `_genkey_10` before
    /// `_genkey_2`. Numbers the names if that would change the meaning.
    private static Map<?, ?> keepOrder(String name, Map<?, ?> args) {
        List<String> keys = args.keySet().stream().map(String::valueOf).toList();
        boolean isPositional = keys.stream().allMatch(key -> key.startsWith(POSITIONAL_PREFIX));
        if (keys.equals(keys.stream().sorted().toList())
                || !(isPositional || ORDERED.matcher(name).matches())) {
            return args;
        }
        Map<String, Object> numbered = new LinkedHashMap<>();
        args.forEach(
                (key, value) -> {
                    String index = String.format(Locale.ROOT, "%04d", numbered.size());
                    numbered.put(
                            isPositional ? POSITIONAL_PREFIX + index : index + "." + key, value);
                });
        return numbered;
    }
}
