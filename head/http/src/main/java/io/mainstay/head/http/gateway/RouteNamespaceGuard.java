package io.mainstay.head.http.gateway;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.head.http.router.AdminRequest;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Authorizes changes of routes. A route is in the namespace whose services it targets, which its
/// metadata names. Each method responds with 403 and returns false if a change is denied.
final class RouteNamespaceGuard {

    private RouteNamespaceGuard() {}

    static boolean authorize(AdminRequest request, RouteDefinition route) {
        String namespace =
                new PlanSettings(route.metadata()).text("namespace", Resource.DEFAULT_NAMESPACE);
        return request.authorize(
                Action.OPERATE, new Resource(ResourceType.ROUTE, namespace, route.id()));
    }

    /// Authorizes replacing or removing the route with this id, if it exists.
    static boolean authorizeExisting(AdminRequest request, Gateway gateway, String id) {
        return current(gateway).routes().stream()
                .filter(route -> route.id().equals(id))
                .allMatch(route -> authorize(request, route));
    }

    /// Authorizes every route that a new plan adds, changes or removes. The default filters and
    /// settings of a plan are in `default`.
    static boolean authorizePlan(AdminRequest request, Gateway gateway, RoutePlan next) {
        if (request.principal().namespaces().isEmpty()) {
            return true;
        }
        RoutePlan current = current(gateway);
        boolean changesOnlyRoutes =
                next.defaultFilters().equals(current.defaultFilters())
                        && next.settings().equals(current.settings());
        return (changesOnlyRoutes
                        || request.authorize(
                                Action.OPERATE, Resource.inDefault(ResourceType.ROUTE, "")))
                && authorizeAllExcept(request, next.routes(), current.routes())
                && authorizeAllExcept(request, current.routes(), next.routes());
    }

    private static boolean authorizeAllExcept(
            AdminRequest request, List<RouteDefinition> routes, List<RouteDefinition> except) {
        Set<RouteDefinition> unchanged = new HashSet<>(except);
        return routes.stream()
                .allMatch(route -> unchanged.contains(route) || authorize(request, route));
    }

    private static RoutePlan current(Gateway gateway) {
        return gateway.versions().getLast().plan();
    }
}
