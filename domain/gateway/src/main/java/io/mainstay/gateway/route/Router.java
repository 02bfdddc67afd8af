package io.mainstay.gateway.route;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.filter.StaticResponseFilter;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Matches requests against the compiled routes of a [RoutePlan] (the gateway's complete
/// configuration). Immutable and shared by all threads: a change creates a new router, and a
/// request finishes with the router that it started with.
public final class Router {

    private final RoutePlan plan;
    private final long revision;
    private final List<Route> routes;
    private final RouteIndex index = new RouteIndex();
    private final PlanSettings settings;
    private final @Nullable Pattern trustedProxies;
    private final ForwardedHeaderPolicy forwardedHeaders;
    private final RoutePriority.LoadShedding shedding;
    private final GlobalCors cors;
    private final boolean hasCache;
    private final ServiceLocator locator;
    private final Function<RouteDefinition, @Nullable Route> builder;
    private final Map<String, Route> discoveredRoutes = new ConcurrentHashMap<>();

    /// @param routes the routes in match order
    Router(
            RoutePlan plan,
            long revision,
            List<Route> routes,
            PlanSettings settings,
            @Nullable Pattern trustedProxies,
            RoutePriority.LoadShedding shedding,
            GlobalCors cors,
            ServiceLocator locator,
            Function<RouteDefinition, @Nullable Route> builder) {
        this.plan = plan;
        this.revision = revision;
        this.routes = List.copyOf(routes);
        this.settings = settings;
        this.trustedProxies = trustedProxies;
        this.forwardedHeaders = ForwardedHeaderPolicy.of(settings);
        this.shedding = shedding;
        this.cors = cors;
        this.builder = builder;
        this.locator = locator;
        this.hasCache =
                routes.stream().anyMatch(route -> route.cache() != null)
                        || plan.defaultFilters().stream()
                                .anyMatch(filter -> filter.name().equals("LocalResponseCache"));
        for (int rank = 0; rank < routes.size(); rank++) {
            index.add(rank, routes.get(rank).predicates());
        }
    }

    public RoutePlan plan() {
        return plan;
    }

    /// Returns the raft offset of the change that created the plan.
    public long revision() {
        return revision;
    }

    /// Returns the routes in match order.
    public List<Route> routes() {
        return routes;
    }

    /// Returns whether there is any route, or the discovery locator is enabled.
    public boolean hasRoutes() {
        return locator.isEnabled() || !routes.isEmpty();
    }

    public PlanSettings settings() {
        return settings;
    }

    /// Returns the policy that selects the routes to shed under overload.
    public RoutePriority.LoadShedding shedding() {
        return shedding;
    }

    /// Returns whether the forwarding headers from this address are trusted. Without
    /// `trusted-proxies`, none are.
    public boolean isTrustedProxy(String address) {
        return trustedProxies != null && trustedProxies.matcher(address).matches();
    }

    /// Returns whether an operator set `trusted-proxies`, which determines the forwarding headers
    /// that a service receives.
    public boolean hasTrustedProxies() {
        return trustedProxies != null;
    }

    public ForwardedHeaderPolicy forwardedHeaders() {
        return forwardedHeaders;
    }

    /// Returns the first route whose predicates all match, and adds its captured variables to the
    /// request.
    public @Nullable Route route(GatewayRequest request) {
        int rank = index.firstMatch(request, candidate -> matches(routes.get(candidate), request));
        return rank < 0 ? null : routes.get(rank);
    }

    /// Whether any route caches responses, including those to registered services.
    public boolean hasCache() {
        return hasCache;
    }

    public GlobalCors cors() {
        return cors;
    }

    /// Returns the first route that matches, or else the route to a registered service.
    ///
    /// @param isRegistered tests whether a service is registered, by its upper-case name
    public @Nullable Route route(GatewayRequest request, Predicate<String> isRegistered) {
        Route declared = route(request);
        if (!locator.isEnabled() || (declared != null && !yieldsToDiscovery(declared))) {
            return declared;
        }
        String service = locator.service(request.tokens());
        if (service == null || !isRegistered.test(service.toUpperCase(Locale.ROOT))) {
            return declared;
        }
        return discover(service);
    }

    /// Returns the discovery locator's route to a service, which [#allRoutes] includes from then on.
    public @Nullable Route discover(String service) {
        return locator.isEnabled()
                ? discoveredRoutes.computeIfAbsent(
                        service, name -> builder.apply(locator.definition(name)))
                : null;
    }

    @SuppressWarnings("ReferenceEquality") // A declared route may have the same id and definition.
    public boolean isDiscovered(Route route) {
        return discoveredRoutes.get(route.id()) == route;
    }

    /// Returns the declared routes in match order, and then the discovered ones by id. A discovered
    /// route with the id of a declared one shares its metrics, and is omitted.
    public List<Route> allRoutes() {
        if (discoveredRoutes.isEmpty()) {
            return routes;
        }
        Map<String, Route> discovered = new TreeMap<>(discoveredRoutes);
        routes.forEach(route -> discovered.remove(route.id()));
        return Stream.concat(routes.stream(), discovered.values().stream()).toList();
    }

    private static boolean yieldsToDiscovery(Route route) {
        return "true".equals(route.definition().metadata().get(ServiceLocator.AFTER_DISCOVERY));
    }

    /// Returns the static response that is served when the route's service fails. Returns `null` if
    /// the route has no fallback, or one that depends on the request.
    public @Nullable StaticResponseFilter fallback(Route route) {
        CircuitBreakerFilter breaker = route.breaker();
        String path = breaker == null ? null : breaker.fallbackPath(Map.of());
        if (path == null) {
            return null;
        }
        Route fallbackRoute = route(requestFor(path));
        return fallbackRoute == null
                ? null
                : Route.find(fallbackRoute.filters(), StaticResponseFilter.class);
    }

    /// Returns whether a declared route other than `source` accepts a path, whatever its other
    /// predicates require.
    public boolean hasRouteFor(String path, Route source) {
        GatewayRequest request = requestFor(path);
        return routes.stream()
                .anyMatch(route -> !route.id().equals(source.id()) && matchesPath(route, request));
    }

    private static boolean matchesPath(Route route, GatewayRequest request) {
        for (int i = 0; i < route.predicates().size(); i++) {
            if (route.definition().predicates().get(i).name().equals("Path")
                    && !route.predicates().get(i).test(request)) {
                return false;
            }
        }
        return true;
    }

    private static GatewayRequest requestFor(String path) {
        return new GatewayRequest(
                "GET", path, null, new HeaderFields(), new InetSocketAddress(0), false, 0, 0);
    }

    private static boolean matches(Route route, GatewayRequest request) {
        List<RoutePredicate> predicates = route.predicates();
        for (int i = 0; i < predicates.size(); i++) {
            if (!predicates.get(i).test(request)) {
                request.clearVariables();
                return false;
            }
        }
        return true;
    }
}
