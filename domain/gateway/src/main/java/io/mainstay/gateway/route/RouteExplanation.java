package io.mainstay.gateway.route;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.filter.BulkheadRegistry;
import io.mainstay.gateway.filter.CustomFilter;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.FilterServices;
import io.mainstay.gateway.filter.IdempotencyStore;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.filter.RequestBodyAccess;
import io.mainstay.gateway.filter.RouteFilter;
import io.mainstay.gateway.filter.SharedRateLimiter;
import io.mainstay.gateway.filter.StaticFilesFilter;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.script.GatewayScript;
import io.mainstay.gateway.token.TokenVerdict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// The result of a dry run of a request: the routes that almost match, the route that matches, and
/// the changes that each of its filters makes. Nothing is sent.
///
/// @param nearMatches earlier routes whose path matches, with the predicates that do not
/// @param route the matching route; `null` if there is none
/// @param predicates that route's predicates, all of which match
/// @param variables the variables that its patterns captured
/// @param steps the effect of each of its filters
/// @param directStatus the status if the gateway responds itself; 0 if the request is forwarded
/// @param target the URL that the request is forwarded to, with the final path; empty if it is not
///     forwarded
public record RouteExplanation(
        List<NearMatch> nearMatches,
        @Nullable Route route,
        List<String> predicates,
        TreeMap<String, String> variables,
        List<FilterStep> steps,
        int directStatus,
        String target) {

    private static final int MAX_NEAR_MATCHES = 20;

    /// Treats every idempotency key as new.
    private static final IdempotencyStore NO_OP_IDEMPOTENCY_STORE =
            new IdempotencyStore() {
                @Override
                public CompletableFuture<Claim> claim(
                        String id, String fingerprint, long ttlMs, long waitMs) {
                    return CompletableFuture.completedFuture(new Claim.First());
                }

                @Override
                public void complete(String id, String fingerprint, DirectResponse response) {
                    // Nothing was sent.
                }

                @Override
                public void release(String id) {
                    // Nothing was claimed.
                }
            };

    /// @param checks the results of all predicates of the route
    public record NearMatch(String routeId, List<PredicateResult> checks) {

        /// Returns the first predicate that does not match.
        public String firstMismatch() {
            return checks.stream()
                    .filter(check -> !check.matches)
                    .map(PredicateResult::predicate)
                    .findFirst()
                    .orElse("");
        }
    }

    /// @param predicate the predicate as declared
    public record PredicateResult(String predicate, boolean matches) {}

    /// @param filter the filter as declared
    /// @param requestChanges a diff of the request, with one entry per added or removed line
    /// @param responseChanges the same diff for a plain 200 response
    public record FilterStep(
            String filter, List<String> requestChanges, List<String> responseChanges) {}

    /// @param rateLimiter a separate instance, so that a dry run does not consume real quota
    /// @param isRegistered tests whether a service is registered, by its upper-case name
    public static RouteExplanation of(
            Router router,
            GatewayRequest request,
            LocalRateLimiter rateLimiter,
            Predicate<String> isRegistered) {
        Route route = router.route(request, isRegistered);
        TreeMap<String, String> variables = new TreeMap<>(request.variables());
        List<NearMatch> nearMatches = nearMatches(router, request, route);
        if (route == null) {
            return new RouteExplanation(
                    nearMatches, null, List.of(), variables, List.of(), 404, "");
        }
        request.clearVariables();
        request.addVariables(variables);
        FilterContext context =
                new FilterContext(
                        request,
                        route.id(),
                        new FilterServices(
                                rateLimiter,
                                SharedRateLimiter.of(rateLimiter),
                                (_, _, _) ->
                                        new TokenVerdict.Valid(new Caller("somebody", Map.of())),
                                NO_OP_IDEMPOTENCY_STORE,
                                new BulkheadRegistry()),
                        RequestBodyAccess.NONE);
        List<String> clauses = new ArrayList<>();
        if (route.filters().size()
                > RouterBuilder.filterOrder(router.plan(), route.definition()).size()) {
            clauses.add("RequireToken");
        }
        RouterBuilder.filterOrder(router.plan(), route.definition())
                .forEach(clause -> clauses.add(describe(clause)));
        List<FilterStep> steps = new ArrayList<>();
        int earlyStatus = 0;
        for (int i = 0; i < route.filters().size() && earlyStatus == 0; i++) {
            RouteFilter filter = route.filters().get(i);
            List<String> before = lines(request);
            DirectResponse response =
                    filter instanceof CustomFilter ? null : filter.before(context);
            List<String> changes = diff(before, lines(request));
            if (filter instanceof CustomFilter || filter instanceof StaticFilesFilter) {
                changes.add("is not evaluated in a dry run");
            }
            if (response != null) {
                earlyStatus = response.status();
                changes.add("responds with " + earlyStatus);
            }
            steps.add(new FilterStep(clauses.get(i), changes, new ArrayList<>()));
        }
        int status = earlyStatus == 0 ? applyResponseFilters(route, context, steps) : earlyStatus;
        String to = context.target() == null ? route.uri().toString() : context.target().toString();
        boolean respondsDirectly =
                earlyStatus > 0 || (context.target() == null && route.uri().scheme().equals("no"));
        return new RouteExplanation(
                nearMatches,
                route,
                route.definition().predicates().stream().map(Clause::text).toList(),
                variables,
                steps,
                respondsDirectly ? status : 0,
                respondsDirectly ? "" : context.target() == null ? to + request.target() : to);
    }

    /// Omits a script's arguments: every namespace sees the default filters here, but not their keys.
    private static String describe(Clause filter) {
        return GatewayScript.isScript(filter) ? filter.name() : filter.text();
    }

    /// Runs the filters on a sample response in reverse order, and returns the resulting status.
    private static int applyResponseFilters(
            Route route, FilterContext context, List<FilterStep> steps) {
        GatewayResponse response = new GatewayResponse(200, new HeaderFields());
        response.fields().add("Content-Type", "application/json");
        context.extraResponseHeaders().forEach(response.fields()::add);
        for (int i = steps.size() - 1; i >= 0; i--) {
            List<String> before = lines(response);
            if (!(route.filters().get(i) instanceof CustomFilter)) {
                route.filters().get(i).after(context, response);
            }
            steps.get(i).responseChanges().addAll(diff(before, lines(response)));
        }
        return response.status();
    }

    private static List<String> lines(GatewayResponse response) {
        List<String> lines = new ArrayList<>();
        lines.add("status " + response.status());
        response.fields().forEach((name, value) -> lines.add(name + ": " + value));
        return lines;
    }

    private static List<NearMatch> nearMatches(
            Router router, GatewayRequest request, @Nullable Route chosen) {
        List<NearMatch> nearMatches = new ArrayList<>();
        for (Route route : router.routes()) {
            if (route.equals(chosen) || nearMatches.size() == MAX_NEAR_MATCHES) {
                break;
            }
            boolean path =
                    route.predicates().stream()
                            .filter(predicate -> !predicate.paths().isEmpty())
                            .allMatch(predicate -> predicate.test(request));
            if (path) {
                List<PredicateResult> checks = new ArrayList<>();
                for (int i = 0; i < route.predicates().size(); i++) {
                    checks.add(
                            new PredicateResult(
                                    route.definition().predicates().get(i).text(),
                                    route.predicates().get(i).test(request)));
                }
                nearMatches.add(new NearMatch(route.id(), checks));
            }
        }
        return nearMatches;
    }

    private static List<String> lines(GatewayRequest request) {
        List<String> lines = new ArrayList<>();
        lines.add(request.method() + " " + request.target());
        request.fields().forEach((name, value) -> lines.add(name + ": " + value));
        return lines;
    }

    private static List<String> diff(List<String> before, List<String> after) {
        List<String> changes = new ArrayList<>();
        before.stream()
                .filter(line -> !after.contains(line))
                .forEach(line -> changes.add("- " + line));
        after.stream()
                .filter(line -> !before.contains(line))
                .forEach(line -> changes.add("+ " + line));
        return changes;
    }
}
