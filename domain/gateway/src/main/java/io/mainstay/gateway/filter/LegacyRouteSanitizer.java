package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;

/// Removes invalid route settings that release 0.2.0 accepted and ignored, so that routes stored by
/// that release still load after an upgrade. There are two such settings:
/// - an invalid `list-of-servers` in a route's metadata;
/// - an unknown `RequestRateLimiter` key resolver whose name contains "principal".
public final class LegacyRouteSanitizer {

    private LegacyRouteSanitizer() {}

    public static RoutePlan removeInvalid(RoutePlan plan) {
        PlanSettings settings = new PlanSettings(plan.settings());
        return new RoutePlan(
                filters(plan.defaultFilters(), settings),
                plan.settings(),
                plan.routes().stream().map(route -> route(route, settings)).toList());
    }

    private static RouteDefinition route(RouteDefinition route, PlanSettings settings) {
        SortedMap<String, String> metadata = new TreeMap<>(route.metadata());
        try {
            LoadBalancingPolicy.servers(new PlanSettings(metadata));
        } catch (BadClauseException invalid) {
            String servers = PlanSettings.normalize(LoadBalancingPolicy.SERVERS);
            metadata.keySet().removeIf(key -> PlanSettings.normalize(key).startsWith(servers));
        }
        return new RouteDefinition(
                route.id(),
                route.uri(),
                route.order(),
                route.predicates(),
                filters(route.filters(), settings),
                metadata);
    }

    private static List<Clause> filters(List<Clause> filters, PlanSettings settings) {
        return filters.stream().map(filter -> filter(filter, settings)).toList();
    }

    /// A rate limiter without a key resolver limits by caller.
    private static Clause filter(Clause filter, PlanSettings settings) {
        if (!filter.name().equals("RequestRateLimiter")) {
            return filter;
        }
        SequencedMap<String, String> args = new LinkedHashMap<>(filter.args());
        args.values().removeIf(value -> value.contains("rincipal") && !isKey(value, settings));
        return new Clause(filter.name(), args);
    }

    private static boolean isKey(String resolver, PlanSettings settings) {
        try {
            var _ = KeyResolverFactory.of(resolver, settings);
            return true;
        } catch (BadClauseException invalid) {
            return false;
        }
    }
}
