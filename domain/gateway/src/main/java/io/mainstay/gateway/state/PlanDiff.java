package io.mainstay.gateway.state;

import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The difference between two plans (complete gateway configurations). Also derives plans with one
/// route added, replaced or removed.
///
/// @param added route ids in the order of the newer plan, as is `changed`; `removed` is in the
///     order of the older plan
record PlanDiff(List<String> added, List<String> changed, List<String> removed) {

    static PlanDiff between(RoutePlan before, RoutePlan after) {
        Map<String, RouteDefinition> old = new LinkedHashMap<>();
        before.routes().forEach(route -> old.put(route.id(), route));
        List<String> added = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        for (RouteDefinition route : after.routes()) {
            RouteDefinition previous = old.remove(route.id());
            if (previous == null) {
                added.add(route.id());
            } else if (!previous.equals(route)) {
                changed.add(route.id());
            }
        }
        return new PlanDiff(added, changed, List.copyOf(old.keySet()));
    }

    /// Returns `after` with the objects of `before` for the routes that did not change, so that
    /// twenty versions of a large plan do not take twenty times its memory.
    static RoutePlan reuseUnchangedRoutes(RoutePlan before, RoutePlan after) {
        Map<String, RouteDefinition> old = new HashMap<>();
        before.routes().forEach(route -> old.put(route.id(), route));
        List<RouteDefinition> routes = new ArrayList<>(after.routes());
        routes.replaceAll(
                route -> {
                    RouteDefinition previous = old.getOrDefault(route.id(), route);
                    return previous.equals(route)
                                    && argumentNames(previous).equals(argumentNames(route))
                            ? previous
                            : route;
                });
        return new RoutePlan(after.defaultFilters(), after.settings(), routes);
    }

    /// The order of arguments matters, and equal clauses may differ in it.
    private static List<String> argumentNames(RouteDefinition route) {
        return Stream.concat(route.predicates().stream(), route.filters().stream())
                .flatMap(clause -> clause.args().keySet().stream())
                .toList();
    }

    static RoutePlan withRoute(RoutePlan plan, RouteDefinition route) {
        List<RouteDefinition> routes = new ArrayList<>(plan.routes());
        int at = indexOf(plan, route.id());
        if (at < 0) {
            routes.add(route);
        } else {
            routes.set(at, route);
        }
        return new RoutePlan(plan.defaultFilters(), plan.settings(), routes);
    }

    static RoutePlan withoutRoute(RoutePlan plan, String id) {
        List<RouteDefinition> routes = new ArrayList<>(plan.routes());
        routes.remove(indexOf(plan, id));
        return new RoutePlan(plan.defaultFilters(), plan.settings(), routes);
    }

    /// Returns the index of the route, or -1 if there is none.
    static int indexOf(RoutePlan plan, String id) {
        for (int i = 0; i < plan.routes().size(); i++) {
            if (plan.routes().get(i).id().equals(id)) {
                return i;
            }
        }
        return -1;
    }
}
