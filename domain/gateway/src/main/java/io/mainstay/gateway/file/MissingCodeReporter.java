package io.mainstay.gateway.file;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.FilterFactory;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;
import io.mainstay.gateway.route.RouterBuilder;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Reports what a route file may leave to the Java code of its application: access checks, and the
/// controllers behind `forward:`.
final class MissingCodeReporter {

    private static final int MAX_LISTED_ROUTES = 10;

    /// Each forward is compared with every route.
    private static final int MAX_COMPARISONS = 5_000_000;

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
        List<String> open = new ArrayList<>();
        List<String> scripted = new ArrayList<>();
        for (Route route : imported) {
            List<String> guards =
                    Stream.concat(
                                    router.plan().defaultFilters().stream(),
                                    route.definition().filters().stream())
                            .filter(FilterFactory::isGuard)
                            .map(Clause::name)
                            .toList();
            if (!RouterBuilder.needsToken(router.settings(), route.definition())
                    && guards.stream().allMatch("RequestScript"::equals)) {
                (guards.isEmpty() ? open : scripted).add(route.id());
            }
        }
        String message =
                "an import cannot see Java code: filters, security rules, routes and controllers in the application's classes do not move with this file";
        if (!open.isEmpty()) {
            message +=
                    ". These routes admit every caller: %s. If code checked their callers, add RequireToken, ForwardAuth or RequestScript"
                            .formatted(list(open));
        }
        if (!scripted.isEmpty()) {
            message +=
                    ". These routes are open unless their RequestScript checks the caller: "
                            + list(scripted);
        }
        diagnostics.note(0, message);
    }

    private static String list(List<String> ids) {
        int listed = Math.min(ids.size(), MAX_LISTED_ROUTES);
        return String.join(", ", ids.subList(0, listed))
                + (listed < ids.size() ? " and " + (ids.size() - listed) + " more" : "");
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
