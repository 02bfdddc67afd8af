package io.mainstay.gateway.route;

import io.mainstay.common.NamespaceName;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Reads and sets the namespace of a route. It is the metadata `namespace`, which also selects the
/// services that the route targets.
public final class RouteNamespaces {

    private static final String KEY = "namespace";

    private RouteNamespaces() {}

    public static String of(RouteDefinition route) {
        String declared = declared(route);
        return declared == null ? NamespaceName.DEFAULT : declared;
    }

    private static @Nullable String declared(RouteDefinition route) {
        return new PlanSettings(route.metadata()).text(KEY);
    }

    /// Puts a route into a namespace, unless it declares one.
    public static RouteDefinition withDefault(RouteDefinition route, String namespace) {
        if (declared(route) != null || namespace.equals(NamespaceName.DEFAULT)) {
            return route;
        }
        SortedMap<String, String> metadata = new TreeMap<>(route.metadata());
        metadata.keySet().removeIf(key -> PlanSettings.normalize(key).equals(KEY));
        metadata.put(KEY, namespace);
        return new RouteDefinition(
                route.id(),
                route.uri(),
                route.order(),
                route.predicates(),
                route.filters(),
                metadata);
    }

    /// Returns the number of routes in each namespace that has any.
    public static Map<String, Long> count(RoutePlan plan) {
        return plan.routes().stream()
                .collect(
                        Collectors.groupingBy(
                                RouteNamespaces::of, TreeMap::new, Collectors.counting()));
    }
}
