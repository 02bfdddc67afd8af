package io.mainstay.head.http.gateway;

import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Finds the parts in which two plans differ, as far as a caller may see them.
record RouteDiffer(RouteScope scope) {

    /// The order of a clause's arguments matters, and equal clauses may differ in it.
    static boolean isSame(@Nullable RouteDefinition a, @Nullable RouteDefinition b) {
        return Objects.equals(a, b) && String.valueOf(a).equals(String.valueOf(b));
    }

    List<RouteDiffJson> compare(RoutePlan before, RoutePlan after) {
        Map<String, RouteDefinition> old = byId(before);
        Map<String, RouteDefinition> next = byId(after);
        List<RouteDiffJson> parts = new ArrayList<>();
        if (scope.isWholePlan() && !before.defaultFilters().equals(after.defaultFilters())) {
            parts.add(
                    new RouteDiffJson(
                            "default filters",
                            filterLines(before.defaultFilters()),
                            filterLines(after.defaultFilters())));
        }
        if (scope.isWholePlan() && !before.settings().equals(after.settings())) {
            parts.add(
                    new RouteDiffJson(
                            "settings",
                            settingLines(before, after, "old"),
                            settingLines(after, before, "new")));
        }
        List<String> oldOrder = old.keySet().stream().filter(next::containsKey).toList();
        List<String> nextOrder = next.keySet().stream().filter(old::containsKey).toList();
        if (!oldOrder.equals(nextOrder)) {
            parts.add(new RouteDiffJson("declaration order", oldOrder, nextOrder));
        }
        Stream.concat(next.keySet().stream(), old.keySet().stream())
                .distinct()
                .filter(id -> !isSame(old.get(id), next.get(id)))
                .forEach(id -> parts.add(compare(id, old.get(id), next.get(id))));
        return parts;
    }

    RouteDiffJson compare(
            String id, @Nullable RouteDefinition before, @Nullable RouteDefinition after) {
        return new RouteDiffJson("route " + id, lines(before), lines(after));
    }

    private Map<String, RouteDefinition> byId(RoutePlan plan) {
        Map<String, RouteDefinition> routes = new LinkedHashMap<>();
        scope.narrow(plan).routes().forEach(route -> routes.put(route.id(), route));
        return routes;
    }

    /// Omits the values, because settings hold client credentials and keys.
    private static List<String> settingLines(RoutePlan plan, RoutePlan other, String age) {
        return plan.settings().entrySet().stream()
                .filter(
                        setting ->
                                !setting.getValue().equals(other.settings().get(setting.getKey())))
                .map(setting -> setting.getKey() + ": (" + age + " value)")
                .toList();
    }

    private List<String> filterLines(List<Clause> filters) {
        RouteRedactor redactor = RouteRedactor.of(scope.principal());
        return filters.stream().map(filter -> "filter: " + redactor.redactClause(filter)).toList();
    }

    private List<String> lines(@Nullable RouteDefinition route) {
        if (route == null) {
            return List.of();
        }
        RouteRedactor redactor = RouteRedactor.of(scope.principal());
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "uri: " + redactor.redactUrl(route.uri()),
                                "order: " + route.order()));
        route.predicates()
                .forEach(predicate -> lines.add("predicate: " + redactor.redactClause(predicate)));
        lines.addAll(filterLines(route.filters()));
        redactor.redactMetadata(route.metadata())
                .forEach((key, value) -> lines.add("metadata." + key + ": " + value));
        return lines;
    }
}
