package io.mainstay.cli;

import static io.mainstay.cli.CliJson.list;
import static io.mainstay.cli.CliJson.member;

import org.jspecify.annotations.Nullable;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Formats one update of `mainstay top`. Every string from the node passes through [TextTable], which removes control characters.
final class TopScreen {

    private static final int MAX_PROBLEMS = 3;
    private static final int MAX_NAME_CHARS = 28;

    private TopScreen() {}

    static String render(Object snapshot) {
        StringWriter screen = new StringWriter();
        PrintWriter out = new PrintWriter(screen);
        Object protocols = member(snapshot, "protocols");
        Object map = member(snapshot, "map");
        Object connections = member(snapshot, "connections");
        HealthSummary health = HealthSummary.of(snapshot);
        out.printf(
                "%s: %s, %s, edges of namespace %s%n",
                TextTable.text(member(snapshot, "node")),
                TextTable.text(health.displayState()),
                QuantityFormatter.plural(connections, "total", "connection"),
                TextTable.text(member(map, "namespace")));
        health.problems().stream()
                .limit(MAX_PROBLEMS)
                .forEach(each -> out.println("! " + each.problem()));
        if (!health.problems().isEmpty()) {
            out.println("  'mainstay status' lists all problems, with advice.");
        }
        Stream.of(protocols, map, connections)
                .flatMap(part -> list(part, "warnings").stream())
                .distinct()
                .forEach(warning -> out.println("! " + TextTable.text(warning)));
        for (TextTable table :
                List.of(protocols(protocols), edges(map), connections(connections))) {
            if (table.size() > 0) {
                out.println();
                table.print(out);
            }
        }
        return screen.toString();
    }

    private static TextTable protocols(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "protocol", "connections", "requests/s", "errors/s", "requests", "errors");
        for (Object each : list(response, "items")) {
            if (isPositive(each, "requests") || isPositive(each, "connections")) {
                table.row(
                        member(each, "protocol"),
                        member(each, "connections"),
                        rate(each, "requestRate"),
                        rate(each, "errorRate"),
                        member(each, "requests"),
                        member(each, "errors"));
            }
        }
        return table;
    }

    private static TextTable edges(@Nullable Object map) {
        Map<String, String> labels = new HashMap<>();
        for (Object vertex : list(map, "vertices")) {
            labels.put(
                    String.valueOf(member(vertex, "id")),
                    kind(vertex) + " " + abbreviate(member(vertex, "name")));
        }
        TextTable table = new TextTable("from", "to", "rate/s", "errors/s", "lag", "matched by");
        for (Object edge : list(map, "edges")) {
            table.row(
                    labels.get(String.valueOf(member(edge, "from"))),
                    labels.get(String.valueOf(member(edge, "to"))),
                    rate(edge, "rate"),
                    rate(edge, "errorRate"),
                    member(edge, "lag"),
                    TextTable.text(member(edge, "matchedBy")).toLowerCase(Locale.ROOT));
        }
        return table;
    }

    private static TextTable connections(@Nullable Object response) {
        TextTable table = new TextTable("client", "protocol", "address", "node", "requests/s");
        for (Object each : list(response, "items")) {
            table.row(
                    abbreviate(member(each, "client")),
                    member(each, "protocol"),
                    member(each, "address"),
                    member(each, "node"),
                    rate(each, "requestRate"));
        }
        return table;
    }

    /// Keeps a row on one line of a terminal. Piped output is never abbreviated.
    private static String abbreviate(@Nullable Object name) {
        String text = TextTable.text(name);
        int half = MAX_NAME_CHARS / 2;
        return text.length() <= MAX_NAME_CHARS || !TerminalInfo.isInteractive()
                ? text
                : text.substring(0, half) + "..." + text.substring(text.length() - half + 3);
    }

    private static String kind(@Nullable Object vertex) {
        return String.valueOf(member(vertex, "kind"))
                .toLowerCase(Locale.ROOT)
                .replace("consumer_", "");
    }

    private static boolean isPositive(@Nullable Object item, String field) {
        return member(item, field) instanceof Number number && number.longValue() > 0;
    }

    private static String rate(@Nullable Object item, String field) {
        return member(item, field) instanceof Number rate
                ? String.format(Locale.ROOT, "%.1f", rate.doubleValue())
                : "";
    }
}
