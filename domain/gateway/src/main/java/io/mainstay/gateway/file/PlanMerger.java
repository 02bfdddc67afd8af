package io.mainstay.gateway.file;

import io.mainstay.gateway.filter.FilterFactory;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Adds a route file's routes and settings to the current plan (the gateway's complete
/// configuration), for `route import --add`.
///
/// A route replaces the route with the same id, a setting replaces the setting with the same name,
/// and default filters replace the current default filters. Nothing is replaced by accident, and no
/// default access control filter is dropped.
final class PlanMerger {

    private PlanMerger() {}

    /// @param generatedIds the route ids in `added` that were generated because the file has none
    static RoutePlan merge(
            RoutePlan current,
            RoutePlan added,
            Set<String> generatedIds,
            FileDiagnostics diagnostics) {
        Map<String, RouteDefinition> routes = new LinkedHashMap<>();
        current.routes().forEach(route -> routes.put(route.id(), route));
        for (RouteDefinition route : added.routes()) {
            RouteDefinition replaced = routes.put(route.id(), route);
            if (replaced != null && generatedIds.contains(route.id()) && !replaced.equals(route)) {
                diagnostics.problem(
                        diagnostics.line(route),
                        "this route has no id and would replace the route '%s': give it that id, or a new one"
                                .formatted(route.id()));
            }
        }
        return new RoutePlan(
                defaultFilters(current.defaultFilters(), added.defaultFilters(), diagnostics),
                settings(current.settings(), added.settings()),
                List.copyOf(routes.values()));
    }

    private static List<Clause> defaultFilters(
            List<Clause> current, List<Clause> added, FileDiagnostics diagnostics) {
        if (added.isEmpty()) {
            return current;
        }
        int line = diagnostics.line(added.getFirst());
        for (Clause old : current) {
            // Two scripts have the same name, but one does not repeat the check of the other.
            boolean isCustom = FilterFactory.isCustomGuard(old);
            if (count(added, old.name()) >= (isCustom ? count(current, old.name()) : 1)) {
                if (isCustom && !added.contains(old)) {
                    diagnostics.note(
                            line,
                            "these default filters replace the current %s, and with it its access check"
                                    .formatted(old.name()));
                }
                continue;
            }
            if (FilterFactory.isGuard(old)) {
                diagnostics.problem(
                        line,
                        "these default filters would replace the current ones and remove %s from every route: repeat it here, or import a complete file without --add"
                                .formatted(old.name()));
            } else {
                diagnostics.note(
                        line,
                        "these default filters replace the current ones: %s is removed"
                                .formatted(old.name()));
            }
        }
        return added;
    }

    private static long count(List<Clause> filters, String name) {
        return filters.stream().filter(filter -> filter.name().equals(name)).count();
    }

    /// Merges settings. A setting replaces its other spellings, and a list replaces the whole
    /// earlier list.
    private static SortedMap<String, String> settings(
            Map<String, String> current, Map<String, String> added) {
        Set<String> replaced =
                added.keySet().stream().map(PlanMerger::settingName).collect(Collectors.toSet());
        SortedMap<String, String> settings = new TreeMap<>(current);
        settings.keySet().removeIf(key -> replaced.contains(settingName(key)));
        settings.putAll(added);
        return settings;
    }

    /// Normalizes a key for comparison: relaxed, except for client names and path patterns.
    private static String settingName(String key) {
        String name = key.replaceFirst("\\[\\d+]$", "");
        int from = name.startsWith("clients.") ? name.lastIndexOf('.') : 0;
        int open = name.indexOf('[');
        int close = name.lastIndexOf(']');
        return open >= 0 && close > open
                ? PlanSettings.normalize(name.substring(0, open))
                        + name.substring(open, close)
                        + PlanSettings.normalize(name.substring(close))
                : name.substring(0, from) + PlanSettings.normalize(name.substring(from));
    }
}
