package io.mainstay.cli.gateway;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Copies a route's predicates or filters from a response to a request.
final class RouteClauses {

    static final String PREDICATES = "predicateClauses";
    static final String FILTERS = "filterClauses";

    private RouteClauses() {}

    /// @param field [#PREDICATES] or [#FILTERS]
    /// @throws CliException if the node has redacted a value
    static List<Object> copy(@Nullable Object route, String field) {
        return CliJson.list(route, field).stream().map(RouteClauses::copyClause).toList();
    }

    private static Object copyClause(@Nullable Object clause) {
        String name = String.valueOf(CliJson.member(clause, "name"));
        if (CliJson.member(clause, "redacted") != null) {
            throw new CliException(
                    ExitCode.AUTH,
                    "cannot keep the filter %s: the node redacts its values for a user who may not change routes"
                            .formatted(TextTable.text(name)));
        }
        return Map.of("name", name, "args", Objects.requireNonNull(CliJson.member(clause, "args")));
    }
}
