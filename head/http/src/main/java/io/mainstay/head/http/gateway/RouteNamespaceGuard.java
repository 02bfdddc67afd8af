package io.mainstay.head.http.gateway;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.match.AntPathPredicate;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RouteClaim;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.gateway.route.ServiceLocator;
import io.mainstay.head.http.router.AdminRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks a change of routes against the caller's scope, other namespaces' routes and the quotas.
///
/// All namespaces share one table, so an id belongs to one namespace, and a bound caller's route may
/// not overlap a route that it cannot access. An unbound operator may create an overlap, and the
/// owner can then change that route as long as it matches the same requests.
///
/// The checks read the whole plan, so they run off the event loop.
final class RouteNamespaceGuard {

    /// A rejected change.
    static final class Violation extends Exception {
        private static final long serialVersionUID = 1L;

        private final int status;
        private final String code;
        private final String allowed;

        Violation(int status, String code, String message, String allowed) {
            super(message);
            this.status = status;
            this.code = code;
            this.allowed = allowed;
        }

        void respond(AdminRequest request) {
            request.respondError(status, code, String.valueOf(getMessage()), allowed);
        }
    }

    private RouteNamespaceGuard() {}

    /// Checks routes that are to be added to `current`, or to replace those with the same ids.
    static void checkRoutes(RouteScope scope, RoutePlan current, List<RouteDefinition> routes)
            throws Violation {
        if (scope.isWholePlan()) {
            return;
        }
        Map<String, RouteDefinition> existing = new HashMap<>();
        current.routes().forEach(route -> existing.put(route.id(), route));
        List<RouteDefinition> withNewTraffic = new ArrayList<>();
        for (RouteDefinition route : routes) {
            checkInScope(scope, route);
            RouteDefinition old = existing.get(route.id());
            if (old != null && !scope.includes(old)) {
                throw new Violation(
                        409,
                        "route-id",
                        "route id '" + route.id() + "' is taken by another namespace",
                        "an id that no namespace uses");
            }
            if (old == null || !matchesSameRequests(old, route)) {
                withNewTraffic.add(route);
            }
        }
        if (scope.principal().isBound() && !withNewTraffic.isEmpty()) {
            checkClaims(scope, current, withNewTraffic);
        }
    }

    private static void checkInScope(RouteScope scope, RouteDefinition route) throws Violation {
        String namespace = RouteNamespaces.of(route);
        Resource resource = new Resource(ResourceType.ROUTE, namespace, route.id());
        if (!Authorizer.authorize(scope.principal(), Action.OPERATE, resource).isAllowed()) {
            throw new Violation(
                    403,
                    "namespace",
                    "user '%s' is not authorized for namespace '%s'"
                            .formatted(scope.principal().displayName(), namespace),
                    "namespace=" + String.join(", ", scope.principal().namespaces()));
        }
        if (!scope.includes(route)) {
            throw new Violation(
                    400,
                    "namespace",
                    "route '%s' declares the namespace '%s', but the request is for '%s'"
                            .formatted(route.id(), namespace, scope.selected()),
                    "namespace=" + namespace);
        }
    }

    private static boolean matchesSameRequests(RouteDefinition a, RouteDefinition b) {
        return a.order() == b.order()
                && a.predicates().equals(b.predicates())
                && matchingOptions(a).equals(matchingOptions(b));
    }

    private static List<String> matchingOptions(RouteDefinition route) {
        PlanSettings metadata = new PlanSettings(route.metadata());
        return List.of(
                metadata.text(AntPathPredicate.SYNTAX, ""),
                metadata.text(ServiceLocator.AFTER_DISCOVERY, ""));
    }

    private static void checkClaims(
            RouteScope scope, RoutePlan current, List<RouteDefinition> routes) throws Violation {
        List<RouteClaim> foreign = new ArrayList<>();
        for (RouteDefinition route : current.routes()) {
            RouteClaim claim =
                    scope.principal().canAccess(RouteNamespaces.of(route)) ? null : claimOf(route);
            if (claim != null) {
                foreign.add(claim);
            }
        }
        for (RouteDefinition route : routes) {
            RouteClaim claim = claimOf(route);
            if (claim != null && claim.isUnbounded()) {
                throw new Violation(
                        409,
                        "route-overlap",
                        "route '" + route.id() + "' may match the requests of every namespace",
                        "a Path that starts with a literal segment, or a Host that ends with a literal label");
            }
            if (claim != null && foreign.stream().anyMatch(claim::overlaps)) {
                throw new Violation(
                        409,
                        "route-overlap",
                        "route '" + route.id() + "' overlaps a route of another namespace",
                        "another Host, Path or Weight group, or creation by an OPERATOR that is not bound to namespaces");
            }
        }
    }

    /// Returns `null` for an invalid route, which the gateway rejects with a better message.
    private static @Nullable RouteClaim claimOf(RouteDefinition route) {
        try {
            return RouteClaim.of(route);
        } catch (BadClauseException invalid) {
            return null;
        }
    }

    /// Rejects a change of the default filters or settings, which apply to every namespace.
    static void checkSharedParts(RoutePlan before, RoutePlan after) throws Violation {
        if (!after.defaultFilters().equals(before.defaultFilters())
                || !after.settings().equals(before.settings())) {
            throw new Violation(
                    403,
                    "namespace",
                    "the file has default filters or settings, which apply to every namespace",
                    "a file with routes only, or an import of all routes by an OPERATOR that is not bound to namespaces");
        }
    }

    /// A namespace that is already above its quota may keep or reduce its number of routes.
    static void checkQuotas(AccessControl access, RoutePlan current, RoutePlan next)
            throws Violation {
        Map<String, Long> before = RouteNamespaces.count(current);
        for (Map.Entry<String, Long> count : RouteNamespaces.count(next).entrySet()) {
            String namespace = count.getKey();
            long limit = access.quota(namespace, Quota.ROUTES);
            if (count.getValue() > Math.max(limit, before.getOrDefault(namespace, 0L))) {
                throw new Violation(
                        409, "quota", Quota.ROUTES.exceededMessage(namespace, limit), "");
            }
        }
    }
}
