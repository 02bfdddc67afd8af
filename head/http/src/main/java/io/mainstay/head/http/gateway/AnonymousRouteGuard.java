package io.mainstay.head.http.gateway;

import static io.mainstay.access.api.SecretRedactor.MASK;

import io.mainstay.access.api.AuditLog;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.head.http.router.AdminRequest;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Limits the route changes of a caller without credentials, which an open admin port accepts. Once
/// any user exists, such a caller may read neither Redis keys nor the secrets in routes.
final class AnonymousRouteGuard {

    private AnonymousRouteGuard() {}

    static boolean appliesTo(AdminRequest request) {
        return request.principal().name().isEmpty() && request.access().isAuthRequired();
    }

    /// Rejects a change that adds or changes anything that runs a request script or sends a
    /// stored secret, or that writes masked values back.
    static void check(AdminRequest request, RoutePlan current, RoutePlan next)
            throws RouteNamespaceGuard.Violation {
        if (!appliesTo(request)) {
            return;
        }
        // The default filters and the settings decide who may call a route.
        boolean keepsSharedParts =
                next.defaultFilters().equals(current.defaultFilters())
                        && next.settings().equals(current.settings());
        Set<RouteDefinition> stored = new HashSet<>(current.routes());
        Set<RouteDefinition> unchanged = keepsSharedParts ? stored : Set.of();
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
        boolean keepsSharedSecret =
                hasSecret(
                        next.defaultFilters().stream().filter(current.defaultFilters()::contains));
        for (RouteDefinition route : next.routes()) {
            if (!unchanged.contains(route)
                    && (keepsSharedSecret
                            || (stored.contains(route) && hasSecret(route.filters().stream())))) {
                AuditLog.denied("", "change of a route that sends a secret", "no credentials");
                throw new RouteNamespaceGuard.Violation(
                        403,
                        "masked",
                        "this change requires a user, because it could redirect the secrets that filters add on route '%s'"
                                .formatted(route.id()),
                        "the credentials of an ADMIN or OPERATOR");
            }
            if (!stored.contains(route) && hasMask(route)) {
                throw new RouteNamespaceGuard.Violation(
                        403,
                        "masked",
                        "route '%s' contains %s, which a caller without credentials gets in place of a secret"
                                .formatted(route.id(), MASK),
                        "the real values, or the credentials of an ADMIN or OPERATOR");
            }
        }
    }

    private static boolean hasMask(RouteDefinition route) {
        return route.uri().contains(MASK)
                || route.metadata().containsValue(MASK)
                || Stream.concat(route.predicates().stream(), route.filters().stream())
                        .flatMap(clause -> clause.args().values().stream())
                        .anyMatch(value -> value.contains(MASK));
    }

    private static boolean hasSecret(Stream<Clause> filters) {
        return filters.anyMatch(RouteRedactor.VALUES::redacts);
    }

    private static boolean hasScript(List<Clause> filters) {
        return filters.stream().anyMatch(filter -> filter.name().equals("RequestScript"));
    }
}
