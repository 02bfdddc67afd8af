package io.mainstay.gateway.route;

import io.mainstay.common.NamespaceName;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.clause.QuantityParser;
import io.mainstay.gateway.filter.BulkheadFilter;
import io.mainstay.gateway.filter.CacheFilter;
import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.CompressFilter;
import io.mainstay.gateway.filter.CustomFilter;
import io.mainstay.gateway.filter.FilterFactory;
import io.mainstay.gateway.filter.HedgeFilter;
import io.mainstay.gateway.filter.LegacyRouteSanitizer;
import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.filter.OwnedFilters;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.filter.RequestSize;
import io.mainstay.gateway.filter.ResponseBodyFilter;
import io.mainstay.gateway.filter.RetryFilter;
import io.mainstay.gateway.filter.RouteFilter;
import io.mainstay.gateway.filter.StaticFilesFilter;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.filter.TokenFilter;
import io.mainstay.gateway.match.AntPathPredicate;
import io.mainstay.gateway.match.PredicateFactory;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Compiles a [RoutePlan] (the gateway's complete configuration) into a [Router], or reports all of
/// the plan's problems at once.
public final class RouterBuilder {

    private static final long DEFAULT_CONNECT_TIMEOUT_MS = 10_000;
    private static final int MAX_PROBLEMS = 1_000;

    private final RoutePlan plan;
    private PlanSettings settings;
    private final Function<String, RouteMetrics> metrics;
    private final WeightGroups weights = new WeightGroups();
    private final List<RoutePlanError> problems = new ArrayList<>();

    /// The default filters that all routes share, so that a script is compiled once.
    private final Map<Clause, RouteFilter> sharedFilters = new IdentityHashMap<>();

    private @Nullable TokenFilter token;
    private RoutePriority.LoadShedding shedding = new RoutePriority.LoadShedding(0, null);
    private long connectMs = DEFAULT_CONNECT_TIMEOUT_MS;
    private long responseMs;
    private long failures;

    private RouterBuilder(RoutePlan plan, Function<String, RouteMetrics> metrics) {
        this.plan = plan;
        this.settings = new PlanSettings(plan.settings());
        this.metrics = metrics;
    }

    /// @param router `null` if the problems make the plan unusable
    public record Result(@Nullable Router router, List<RoutePlanError> problems) {}

    /// @param metrics looks up a route's metrics by its id; they outlive plan changes
    public static Result build(
            RoutePlan plan, long revision, Function<String, RouteMetrics> metrics) {
        return new RouterBuilder(plan, metrics).build(revision);
    }

    /// Builds a stored plan. Invalid values that 0.2.0 accepted and ignored are still ignored: the
    /// result then has both a router and their problems.
    public static Result load(
            RoutePlan plan, long revision, Function<String, RouteMetrics> metrics) {
        Result strict = build(plan, revision, metrics);
        if (strict.router() != null) {
            return strict;
        }
        Result lenient = build(LegacyRouteSanitizer.removeInvalid(plan), revision, metrics);
        return lenient.router() == null ? lenient : new Result(lenient.router(), strict.problems());
    }

    /// Builds a plan only to check it; the routes share one set of metrics.
    public static Result check(RoutePlan plan) {
        RouteMetrics unused = new RouteMetrics();
        return build(plan, 0, _ -> unused);
    }

    private Result build(long revision) {
        Pattern proxies = null;
        GlobalCors cors = GlobalCors.NONE;
        try {
            settings = PlanSettings.of(plan);
            connectMs =
                    settings.durationMs("httpclient.connect-timeout", DEFAULT_CONNECT_TIMEOUT_MS);
            responseMs = settings.durationMs("httpclient.response-timeout", 0);
            String trusted = settings.text("trusted-proxies");
            proxies = trusted == null ? null : ClauseArguments.pattern("trusted-proxies", trusted);
            cors = GlobalCors.of(plan.settings(), settings);
            token = TokenFilter.of(settings);
            shedding = RoutePriority.LoadShedding.of(settings);
        } catch (BadClauseException error) {
            addProblem(plan, "", error);
        }
        for (Clause filter : plan.defaultFilters()) {
            RouteFilter built = filter(filter, null);
            if (built != null && OwnedFilters.includes(filter)) {
                sharedFilters.put(filter, built);
            }
        }
        boolean valid = problems.isEmpty();
        Set<String> ids = new HashSet<>();
        List<Route> routes = new ArrayList<>();
        for (RouteDefinition definition : plan.routes()) {
            if (!ids.add(definition.id())) {
                problems.add(
                        new RoutePlanError(
                                definition,
                                definition.id(),
                                "duplicate route id '" + definition.id() + "'"));
            }
            Route route = valid ? route(definition) : null;
            if (route != null) {
                routes.add(route);
            }
        }
        ServiceLocator locator = new ServiceLocator(settings);
        if (valid) {
            locator.samples().forEach(this::route);
        }
        if (!problems.isEmpty()) {
            return new Result(null, List.copyOf(problems));
        }
        routes.sort(Comparator.comparingInt(route -> route.definition().order()));
        return new Result(
                new Router(
                        plan,
                        revision,
                        routes,
                        settings,
                        proxies,
                        shedding,
                        cors,
                        locator,
                        this::route),
                List.of());
    }

    private void addProblem(Object source, String routeId, BadClauseException error) {
        if (++failures <= MAX_PROBLEMS) {
            problems.add(new RoutePlanError(source, routeId, String.valueOf(error.getMessage())));
        }
    }

    private @Nullable Route route(RouteDefinition definition) {
        long before = failures;
        String id = definition.id();
        TargetUrl uri = null;
        long connect = connectMs;
        long response = responseMs;
        CorsPolicy routeCors = null;
        LoadBalancingPolicy balance = LoadBalancingPolicy.ROUND_ROBIN;
        String certificate = "";
        boolean connectAhead = false;
        long total = 0;
        int percent = 0;
        RoutePriority priority = RoutePriority.NORMAL;
        PlanSettings metadata = new PlanSettings(definition.metadata());
        try {
            uri = TargetUrl.of(definition.uri(), true);
            connect = duration(metadata, "connect-timeout", connect);
            response = Math.max(0, duration(metadata, "response-timeout", response));
            routeCors = CorsPolicy.of(metadata.withPrefix("cors"));
            balance = LoadBalancingPolicy.of(metadata, settings);
            connectAhead = metadata.flag("connect-ahead", false);
            certificate = metadata.text("client-certificate", "");
            if (!certificate.matches("([\\w-][\\w.-]*)?")) {
                throw new BadClauseException(
                        "client-certificate is '"
                                + certificate
                                + "', allowed: a file name without its extension");
            }
            total = duration(metadata, "total-timeout", 0);
            percent = (int) metadata.number("retry-budget", 0);
            priority = RoutePriority.of(metadata.text("rank"), "rank");
        } catch (BadClauseException error) {
            addProblem(definition, id, error);
        }
        List<RoutePredicate> predicates = new ArrayList<>();
        for (Clause clause : definition.predicates()) {
            try {
                predicates.add(
                        switch (clause.name()) {
                            case "Path" ->
                                    metadata.text(AntPathPredicate.SYNTAX, "").equals("ant")
                                            ? AntPathPredicate.of(clause)
                                            : PredicateFactory.of(clause);
                            case "Weight" -> weights.of(clause);
                            case "Share" -> SharePredicate.of(clause, settings);
                            case "Version" -> VersionPredicate.of(clause, settings);
                            default -> PredicateFactory.of(clause);
                        });
            } catch (BadClauseException error) {
                addProblem(clause, id, error);
            }
        }
        List<RouteFilter> filters = filters(definition, metadata);
        if (uri == null || failures > before) {
            return null;
        }
        Route route =
                new Route(
                        definition,
                        uri,
                        List.copyOf(predicates),
                        filters,
                        Route.find(filters, RetryFilter.class),
                        breaker(filters),
                        smallestSize(filters),
                        Route.find(filters, CacheFilter.class),
                        bodyFilters(filters),
                        Route.find(filters, CompressFilter.class),
                        balance,
                        certificate,
                        connectAhead,
                        Math.clamp(connect, 1, Integer.MAX_VALUE),
                        response,
                        total,
                        percent,
                        priority,
                        Route.find(filters, HedgeFilter.class),
                        routeCors,
                        Route.find(filters, StaticFilesFilter.class),
                        Route.find(filters, CustomFilter.class) != null,
                        metrics.apply(id));
        WorstCaseLatency attempts = WorstCaseLatency.of(route, 0);
        if (total > 0 && attempts.ms() > total) {
            addProblem(
                    definition,
                    id,
                    new BadClauseException(
                            "total-timeout is %d ms, but the attempts can take %d ms: %s"
                                    .formatted(
                                            total,
                                            attempts.ms(),
                                            String.join(", ", attempts.parts()))));
        }
        return route;
    }

    /// Spring nests circuit breakers: a failure goes to the innermost one that has a fallback.
    private static @Nullable CircuitBreakerFilter breaker(List<RouteFilter> filters) {
        CircuitBreakerFilter chosen = null;
        for (RouteFilter filter : filters) {
            if (filter instanceof CircuitBreakerFilter next
                    && (chosen == null || chosen.fallback() == null || next.fallback() != null)) {
                chosen = next;
            }
        }
        return chosen;
    }

    private static @Nullable RequestSize smallestSize(List<RouteFilter> filters) {
        return filters.stream()
                .filter(RequestSize.class::isInstance)
                .map(RequestSize.class::cast)
                .min(Comparator.comparingLong(RequestSize::maxBytes))
                .orElse(null);
    }

    /// Returns the response body filters in the order in which they process a response.
    private static List<ResponseBodyFilter> bodyFilters(List<RouteFilter> filters) {
        return filters.reversed().stream()
                .filter(ResponseBodyFilter.class::isInstance)
                .map(ResponseBodyFilter.class::cast)
                .toList();
    }

    private static long duration(PlanSettings metadata, String key, long defaultValue)
            throws BadClauseException {
        String text = metadata.text(key);
        return text == null ? defaultValue : QuantityParser.durationMs(key, text);
    }

    /// Only an explicit "no" turns off a route's token check, never a misspelled "yes".
    private static boolean isOpen(PlanSettings metadata) {
        String required = metadata.text("require-token");
        return required != null && required.matches("(?i)false|no|off");
    }

    /// Whether the plan's JWT settings check a token before the route's first filter.
    public static boolean needsToken(PlanSettings settings, RouteDefinition route) {
        return TokenFilter.isConfigured(settings) && !isOpen(new PlanSettings(route.metadata()));
    }

    private List<RouteFilter> filters(RouteDefinition definition, PlanSettings metadata) {
        List<RouteFilter> filters = new ArrayList<>();
        if (token != null && !isOpen(metadata)) {
            filters.add(token);
        }
        for (Clause clause : filterOrder(plan, definition)) {
            RouteFilter filter =
                    sharedFilters.containsKey(clause)
                            ? sharedFilters.get(clause)
                            : filter(clause, definition);
            if (filter != null) {
                filters.add(filter);
            }
        }
        return List.copyOf(filters);
    }

    /// Returns a route's filters in the order in which they process a request.
    ///
    /// The default filters up to the last guard come first, so that no filter of a route responds
    /// before the caller is checked. Only a route's own authentication keeps its position among
    /// them. The other filters alternate by position, as in Spring Cloud Gateway: the first default
    /// filter, the route's first, the second default filter. Filters that override the target URL
    /// come last.
    public static List<Clause> filterOrder(RoutePlan plan, RouteDefinition definition) {
        List<Clause> defaults = plan.defaultFilters();
        int guarded = defaults.size();
        while (guarded > 0 && !FilterFactory.isGuard(defaults.get(guarded - 1))) {
            guarded--;
        }
        int early = earlyFilters(defaults.subList(0, guarded), definition.filters());
        List<Clause> sorted = new ArrayList<>();
        for (int i = 0; i < guarded; i++) {
            sorted.add(defaults.get(i));
            if (i < early) {
                sorted.add(definition.filters().get(i));
            }
        }
        for (int i = 0; i < Math.max(defaults.size(), definition.filters().size()); i++) {
            if (i >= guarded && i < defaults.size()) {
                sorted.add(defaults.get(i));
            }
            if (i >= early && i < definition.filters().size()) {
                sorted.add(definition.filters().get(i));
            }
        }
        sorted.sort(Comparator.comparing(FilterFactory::runsLast));
        return sorted;
    }

    /// Returns how many of a route's filters run before the last default guard: those up to its
    /// authentication, whose caller that guard may check. None of them serves a response, or
    /// changes the credentials that a default filter has yet to read.
    private static int earlyFilters(List<Clause> guarded, List<Clause> routeCors) {
        int authenticated = guarded.size() - 1;
        while (authenticated > 0
                && !FilterFactory.authenticates(guarded.get(authenticated))
                && !FilterFactory.isCustomGuard(guarded.get(authenticated))) {
            authenticated--;
        }
        int early = 0;
        for (int i = 0; i < Math.min(routeCors.size(), guarded.size() - 1); i++) {
            Clause filter = routeCors.get(i);
            if (FilterFactory.authenticates(filter)) {
                early = i + 1;
            } else if (FilterFactory.responds(filter) || i < authenticated) {
                break;
            }
        }
        return early;
    }

    /// Routes share a circuit breaker or bulkhead by its name only within their namespace.
    private static RouteFilter inNamespace(RouteFilter filter, @Nullable RouteDefinition route) {
        String namespace = route == null ? NamespaceName.DEFAULT : RouteNamespaces.of(route);
        return switch (filter) {
            case CircuitBreakerFilter breaker -> breaker.in(namespace);
            case BulkheadFilter bulkhead -> bulkhead.in(namespace);
            default -> filter;
        };
    }

    /// @param route `null` for a default filter
    private @Nullable RouteFilter filter(Clause clause, @Nullable RouteDefinition route) {
        String routeId = route == null ? "" : route.id();
        try {
            return OwnedFilters.includes(clause)
                    ? OwnedFilters.of(clause, route, settings)
                    : inNamespace(FilterFactory.of(clause, routeId, settings), route);
        } catch (BadClauseException error) {
            addProblem(clause, routeId, error);
            return null;
        }
    }
}
