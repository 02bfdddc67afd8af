package io.mainstay.gateway.file;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.FilterFactory;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;
import io.mainstay.gateway.route.RouterBuilder;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Reports what a route file may leave to the Java code of its application: access checks, and the
/// controllers behind `forward:`.
final class MissingCodeReporter {

    private static final int MAX_LISTED_ROUTES = 10;

    /// Each forward is compared with every route.
    private static final int MAX_COMPARISONS = 5_000_000;

    private static final Pattern DENIAL = Pattern.compile("\\b(respond|assert|error)\\b");

    private MissingCodeReporter() {}

    static void report(Router router, FileDiagnostics diagnostics) {
        List<Route> imported =
                router.routes().stream()
                        .filter(route -> diagnostics.line(route.definition()) > 0)
                        .toList();
        reportAccessChecks(router, imported, diagnostics);
        reportForwards(router, imported, diagnostics);
    }

    private static void reportAccessChecks(
            Router router, List<Route> imported, FileDiagnostics diagnostics) {
        List<String> open =
                imported.stream()
                        .filter(route -> !isGuarded(router, route.definition()))
                        .map(Route::id)
                        .toList();
        String message =
                "an import cannot see Java code: filters, security rules, routes and controllers in the application's classes do not move with this file";
        if (!open.isEmpty()) {
            int listed = Math.min(open.size(), MAX_LISTED_ROUTES);
            message +=
                    ". These routes admit every caller: %s%s. If code checked their callers, add RequireToken, ForwardAuth or RequestScript"
                            .formatted(
                                    String.join(", ", open.subList(0, listed)),
                                    listed < open.size()
                                            ? " and " + (open.size() - listed) + " more"
                                            : "");
        }
        diagnostics.note(0, message);
    }

    private static boolean isGuarded(Router router, RouteDefinition route) {
        return RouterBuilder.needsToken(router.settings(), route)
                || router.plan().defaultFilters().stream().anyMatch(MissingCodeReporter::mayDeny)
                || route.filters().stream().anyMatch(MissingCodeReporter::mayDeny);
    }

    /// A script that only changes the request checks nothing.
    private static boolean mayDeny(Clause filter) {
        return FilterFactory.isGuard(filter)
                && (!filter.name().equals("RequestScript")
                        || filter.args().values().stream().anyMatch(DENIAL.asPredicate()));
    }

    private static void reportForwards(
            Router router, List<Route> imported, FileDiagnostics diagnostics) {
        long comparisons = 0;
        Set<String> checked = new HashSet<>();
        for (Route route : imported) {
            int line = diagnostics.line(route.definition());
            for (String path : forwardPaths(route)) {
                if (!checked.add(path)) {
                    continue;
                }
                comparisons += router.routes().size();
                if (comparisons > MAX_COMPARISONS) {
                    diagnostics.note(
                            line,
                            "too many forward: paths; their targets are not checked from here on");
                    return;
                }
                if (!router.hasRouteFor(path, route)) {
                    diagnostics.note(
                            line,
                            "route '%s': forward:%s has no target, because the gateway has no controllers. Add a route for that path, for example with Respond or StaticFiles"
                                    .formatted(route.id(), path));
                }
            }
        }
    }

    private static List<String> forwardPaths(Route route) {
        List<String> paths = new ArrayList<>();
        // `forward:/` keeps the path of the request.
        if (route.uri().scheme().equals("forward") && !route.uri().path().equals("/")) {
            paths.add(route.uri().path());
        }
        if (route.breaker() instanceof CircuitBreakerFilter breaker
                && breaker.fallbackPath(Map.of()) instanceof String path) {
            paths.add(path);
        }
        return paths;
    }
}
