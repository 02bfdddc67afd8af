package io.mainstay.head.http.gateway;

import io.mainstay.access.api.AuditLog;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.head.http.router.AdminRequest;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps a caller without credentials from reading Redis through a route. An open admin port lets it
/// change routes, but Redis requires a login once any user exists.
final class AnonymousScriptGuard {

    private AnonymousScriptGuard() {}

    static boolean appliesTo(AdminRequest request) {
        return request.principal().name().isEmpty() && request.access().isAuthRequired();
    }

    /// Rejects a change that adds or changes anything that runs a request script.
    static void check(AdminRequest request, RoutePlan current, RoutePlan next)
            throws RouteNamespaceGuard.Violation {
        if (!appliesTo(request)) {
            return;
        }
        // The default filters and the settings decide who may call a route.
        boolean keepsSharedParts =
                next.defaultFilters().equals(current.defaultFilters())
                        && next.settings().equals(current.settings());
        Set<RouteDefinition> unchanged =
                keepsSharedParts ? new HashSet<>(current.routes()) : Set.of();
        if (hasScript(next.defaultFilters())
                || next.routes().stream()
                        .anyMatch(
                                route ->
                                        hasScript(route.filters()) && !unchanged.contains(route))) {
            AuditLog.denied("", "change of a route with a RequestScript", "no credentials");
            throw new RouteNamespaceGuard.Violation(
                    403,
                    "script",
                    "changing a route that runs a RequestScript requires a user, because the script can read Redis keys",
                    "the credentials of an ADMIN or OPERATOR");
        }
    }

    private static boolean hasScript(List<Clause> filters) {
        return filters.stream().anyMatch(filter -> filter.name().equals("RequestScript"));
    }
}
