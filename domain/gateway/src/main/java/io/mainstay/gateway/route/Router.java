package io.mainstay.gateway.route;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.filter.StaticResponseFilter;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// All routes of one plan, ready for requests. Immutable, for all threads: a change makes a new one, and a request ends with the one that it began with.
public final class Router {

    private final RoutePlan plan;
    private final long revision;
    private final List<Route> routes;
    private final RouteIndex index = new RouteIndex();
    private final PlanSettings settings;
    private final @Nullable Pattern trustedProxies;
    private final RoutePriority.LoadShedding shedding;
    private final GlobalCors cors;
    private final boolean hasCache;
    private final ServiceLocator locator;
    private final Function<RouteDefinition, @Nullable Route> builder;
    private final Map<String, Route> discoveredRoutes = new ConcurrentHashMap<>();

    /// @param routes in the order in which they are asked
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

    /// Raft offset of the change that made the plan.
    public long revision() {
        return revision;
    }

    /// In the order in which they are asked.
    public List<Route> routes() {
        return routes;
    }

    /// Whether any request can be answered by a service.
    public boolean hasRoutes() {
        return locator.isEnabled() || !routes.isEmpty();
    }

    public PlanSettings settings() {
        return settings;
    }

    /// Which routes are turned away when there is too much to do.
    public RoutePriority.LoadShedding shedding() {
        return shedding;
    }

    /// Whose word on earlier hops counts; `null`: nobody's.
    public boolean isTrustedProxy(String address) {
        return trustedProxies != null && trustedProxies.matcher(address).matches();
    }

    /// Whether an operator said whom to trust, and so which headers a service gets.
    public boolean hasTrustedProxies() {
        return trustedProxies != null;
    }

    /// The first route whose predicates all hold; what its patterns captured is in the request then.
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
    /// @param isRegistered whether there is a service, by its name in capitals
    public @Nullable Route route(GatewayRequest request, Predicate<String> isRegistered) {
        Route declared = route(request);
        if (!locator.isEnabled() || (declared != null && !yieldsToDiscovery(declared))) {
            return declared;
        }
        String service = locator.service(request.tokens());
        if (service == null || !isRegistered.test(service.toUpperCase(Locale.ROOT))) {
            return declared;
        }
        return discoveredRoutes.computeIfAbsent(service, name -> builder.apply(locator.definition(name)));
    }

    private static boolean yieldsToDiscovery(Route route) {
        return "true".equals(route.definition().metadata().get(ServiceLocator.AFTER_DISCOVERY));
    }

    /// The text that answers where the service of `route` fails; `null`: it has no fallback, or one that only a request can tell.
    public @Nullable StaticResponseFilter fallback(Route route) {
        CircuitBreakerFilter breaker = route.breaker();
        String path = breaker == null ? null : breaker.fallbackPath(Map.of());
        if (path == null) {
            return null;
        }
        GatewayRequest fallbackRequest =
                new GatewayRequest("GET", path, null, new HeaderFields(), new InetSocketAddress(0), false, 0, 0);
        Route fallbackRoute = route(fallbackRequest);
        return fallbackRoute == null ? null : Route.find(fallbackRoute.filters(), StaticResponseFilter.class);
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
