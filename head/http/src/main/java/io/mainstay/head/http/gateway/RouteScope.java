package io.mainstay.head.http.gateway;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.NamespaceName;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The routes that a request sees and may change.
///
/// @param selected the query's namespace, or else the caller's home. It is `null` if the query has
///     none and the home is `default`. The scope is then every namespace of the caller, because all
///     routes are matched in one order.
record RouteScope(Principal principal, @Nullable String selected) {

    static RouteScope of(AdminRequest request) throws BadRequestException {
        String namespace = request.registryNamespace();
        if (!NamespaceName.isValid(namespace)) {
            throw new BadRequestException(
                    "namespace",
                    "namespace has an invalid value: '" + namespace + "'",
                    NamespaceName.RULE);
        }
        boolean isAll =
                namespace.equals(NamespaceName.DEFAULT) && request.query("namespace", "").isEmpty();
        return new RouteScope(request.principal(), isAll ? null : namespace);
    }

    static AdminPermission permission(Action action) {
        return new AdminPermission(
                action,
                request -> {
                    String namespace = of(request).selected;
                    return namespace == null
                            ? Resource.global(ResourceType.ROUTE, "")
                            : new Resource(ResourceType.ROUTE, namespace, "");
                });
    }

    /// Returns whether the scope is all routes, with the default filters and settings.
    boolean isWholePlan() {
        return selected == null && !principal.isBound();
    }

    boolean includes(RouteDefinition route) {
        if (isWholePlan()) {
            return true;
        }
        String namespace = RouteNamespaces.of(route);
        return selected == null ? principal.canAccess(namespace) : selected.equals(namespace);
    }

    /// Puts a route into the selected namespace, unless it declares one.
    RouteDefinition adopt(RouteDefinition route) {
        return selected == null ? route : RouteNamespaces.withDefault(route, selected);
    }

    /// Returns the plan without the routes of other scopes.
    RoutePlan narrow(RoutePlan plan) {
        return new RoutePlan(
                plan.defaultFilters(),
                plan.settings(),
                plan.routes().stream().filter(this::includes).toList());
    }

    /// Replaces this scope's routes in a plan. Routes whose ids and order are unchanged keep their
    /// positions among those of other scopes; additional ones come last.
    RoutePlan replaceRoutes(RoutePlan plan, List<RouteDefinition> own) {
        List<RouteDefinition> routes = new ArrayList<>();
        Set<String> kept = own.stream().map(RouteDefinition::id).collect(Collectors.toSet());
        int next = 0;
        for (RouteDefinition route : plan.routes()) {
            if (!includes(route)) {
                routes.add(route);
            } else if (kept.contains(route.id())) {
                routes.add(own.get(next++));
            }
        }
        routes.addAll(own.subList(next, own.size()));
        return new RoutePlan(plan.defaultFilters(), plan.settings(), routes);
    }
}
