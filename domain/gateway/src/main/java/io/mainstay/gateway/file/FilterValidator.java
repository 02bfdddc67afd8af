package io.mainstay.gateway.file;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.FilterFactory;
import io.mainstay.gateway.filter.KeyResolverFactory;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RouterBuilder;
import io.mainstay.gateway.script.GatewayScript;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds filters in a route file that can be built, but would not do what the file intends.
///
/// These rules apply to files only: the routes that an earlier release stored must still load. A
/// filter without a line number belongs to such a stored route.
final class FilterValidator {

    /// Filters of which a route runs only one instance.
    private static final Set<String> ONE_PER_ROUTE =
            Set.of(
                    "CircuitBreaker",
                    "Retry",
                    "LocalResponseCache",
                    "Hedge",
                    "Compress",
                    "Mirror",
                    "StaticFiles");

    /// Arguments that affect neither routing nor access.
    private static final Set<String> WITHOUT_EFFECT =
            Set.of(
                    "Retry timeout",
                    "CircuitBreaker resumewithouterror",
                    "RequestRateLimiter throwonlimit");

    private final PlanSettings settings;
    private final FileDiagnostics diagnostics;

    private FilterValidator(PlanSettings settings, FileDiagnostics diagnostics) {
        this.settings = settings;
        this.diagnostics = diagnostics;
    }

    static void check(RoutePlan plan, FileDiagnostics diagnostics) {
        FilterValidator validator =
                new FilterValidator(new PlanSettings(plan.settings()), diagnostics);
        plan.defaultFilters().forEach(validator::checkFilter);
        for (RouteDefinition route : plan.routes()) {
            route.predicates().forEach(validator::checkBeans);
            route.filters().forEach(validator::checkFilter);
            List<Clause> filters = RouterBuilder.filterOrder(plan, route);
            validator.checkOrder(route, filters);
            validator.checkDuplicates(filters);
            validator.checkForward(route);
        }
    }

    private void checkFilter(Clause filter) {
        checkBeans(filter);
        for (String argument : filter.args().keySet()) {
            if (WITHOUT_EFFECT.contains(filter.name() + " " + PropertyNode.uniform(argument))
                    && diagnostics.line(filter) > 0) {
                diagnostics.note(
                        diagnostics.line(filter),
                        "%s's %s has no effect here".formatted(filter.name(), argument));
            }
        }
        if (filter.name().equals("SaveSession") && diagnostics.line(filter) > 0) {
            diagnostics.note(
                    diagnostics.line(filter),
                    "SaveSession has no effect here: the gateway keeps no sessions and forwards cookies");
        }
    }

    private void checkBeans(Clause clause) {
        int line = diagnostics.line(clause);
        if (line == 0 || !SpringRouteBinder.takesBeans(clause)) {
            return;
        }
        clause.args()
                .forEach(
                        (name, value) -> {
                            if (value.strip().startsWith("#{")
                                    && !PropertyNode.uniform(name).equals("ratelimiter")) {
                                checkKeyResolver(value, line);
                            }
                        });
    }

    private void checkKeyResolver(String resolver, int line) {
        try {
            String meaning = KeyResolverFactory.guess(resolver, settings);
            if (meaning != null) {
                diagnostics.note(
                        line,
                        "judging by its name, %s limits by %s; if that is wrong, define it under spring.cloud.gateway.key-resolvers"
                                .formatted(resolver, meaning));
            }
        } catch (BadClauseException unknown) {
            diagnostics.problem(line, String.valueOf(unknown.getMessage()));
        }
    }

    /// Rejects a filter that needs the caller before the route's first authenticating filter.
    private void checkOrder(RouteDefinition route, List<Clause> filters) {
        Clause guard =
                filters.stream()
                        .filter(FilterFactory::authenticates)
                        .findFirst()
                        .or(() -> filters.stream().filter(FilterFactory::isCustomGuard).findFirst())
                        .orElse(null);
        if (guard == null || RouterBuilder.needsToken(settings, route)) {
            return;
        }
        for (Clause early : filters.subList(0, filters.indexOf(guard))) {
            int line =
                    diagnostics.line(early) > 0 ? diagnostics.line(early) : diagnostics.line(guard);
            if (line > 0 && needsCaller(early)) {
                diagnostics.problem(
                        line,
                        "route '%s': %s runs before %s, so the caller is not known yet. Put it after %<s, in the same list"
                                .formatted(route.id(), early.name(), guard.name()));
            }
        }
    }

    private static boolean needsCaller(Clause filter) {
        if (FilterFactory.isCustomGuard(filter) || GatewayScript.isScript(filter)) {
            return false;
        }
        return FilterFactory.isGuard(filter)
                || filter.name().equals("IdempotencyKey")
                || filter.args().values().stream()
                        .anyMatch(
                                arg ->
                                        arg.contains("{caller}")
                                                || (SpringRouteBinder.takesBeans(filter)
                                                        && arg.equalsIgnoreCase("caller")));
    }

    /// The response to a `forward:` request passes only through the filters of the final route.
    private void checkForward(RouteDefinition route) {
        if (!route.uri().regionMatches(true, 0, "forward:", 0, 8)) {
            return;
        }
        for (Clause filter : route.filters()) {
            if ((filter.name().contains("ResponseBody") || filter.name().equals("ResponseScript"))
                    && diagnostics.line(filter) > 0) {
                diagnostics.problem(
                        diagnostics.line(filter),
                        "route '%s': %s has no effect on a route to forward:. Put it on the route that the request is forwarded to"
                                .formatted(route.id(), filter.name()));
            }
        }
    }

    private void checkDuplicates(List<Clause> filters) {
        Set<String> seen = new HashSet<>();
        for (Clause filter : filters) {
            if (ONE_PER_ROUTE.contains(filter.name())
                    && !seen.add(filter.name())
                    && diagnostics.line(filter) > 0) {
                diagnostics.note(
                        diagnostics.line(filter),
                        "a route has %s more than once, counting the default filters, and runs only the last%s"
                                .formatted(
                                        filter.name(),
                                        filter.name().equals("CircuitBreaker")
                                                ? " that has a fallback"
                                                : ""));
            }
        }
    }
}
