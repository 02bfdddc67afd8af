package io.mainstay.cli.gateway;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

/// Summarizes the node's response to a change of the API gateway's routes in one line.
final class RouteChangeSummary {

    private RouteChangeSummary() {}

    static String format(@Nullable Object response) {
        StringBuilder summary =
                new StringBuilder()
                        .append(routeCount(response))
                        .append(", revision ")
                        .append(CliJson.member(response, "revision"));
        for (String kind : new String[] {"added", "changed", "removed"}) {
            int count = CliJson.list(response, kind).size();
            if (count > 0) {
                summary.append("; ").append(count).append(' ').append(kind);
                if (count <= 5) {
                    summary.append(" (")
                            .append(TextTable.text(CliJson.member(response, kind)))
                            .append(')');
                }
            }
        }
        return summary.toString();
    }

    /// Formats the number of routes: `1 route`, `3 routes`.
    static String routeCount(@Nullable Object response) {
        return QuantityFormatter.plural(response, "routes", "route");
    }
}
