package io.mainstay.gateway.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.gateway.api.BreakerState;
import io.mainstay.gateway.api.GatewayStats;
import io.mainstay.gateway.api.RouteStats;
import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;
import io.mainstay.kernel.rpc.PagedGather;
import io.mainstay.kernel.rpc.PagedGather.NodePages;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements [GatewayStats], and serves this node's stats to the others in pages.
final class GatewayStatsService implements GatewayStats {

    /// Keeps a page within one RPC.
    private static final int PAGE_SIZE = 500;

    @Encoded
    record Entry(String id, boolean isDiscovered, RouteStats stats) {}

    /// Returns the routes with traffic whose ids follow the given one, sorted by id.
    private static final RpcMethod<String, List<Entry>> PAGE =
            new RpcMethod<>(
                    RpcMethod.Numbers.GATEWAY_STATS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.TEXT,
                    FieldCodec.of(Entry.class).list());

    private final Supplier<Router> routers;
    private final PeerRpc rpc;
    private volatile Function<CircuitBreakerFilter, BreakerState> breakers =
            _ -> BreakerState.CLOSED;

    GatewayStatsService(Supplier<Router> routers, PeerRpc rpc) {
        this.routers = routers;
        this.rpc = rpc;
        rpc.serve(PAGE, (_, after, done) -> done.accept(page(after)));
    }

    @Override
    public void setBreakers(Function<CircuitBreakerFilter, BreakerState> lookup) {
        breakers = lookup;
    }

    BreakerState breakerOf(Route route) {
        CircuitBreakerFilter filter = route.breaker();
        return filter == null ? BreakerState.NONE : breakers.apply(filter);
    }

    private RouteStats statsOf(Route route) {
        return RouteStats.of(route.metrics(), breakerOf(route));
    }

    @Override
    public Report ofThisNode() {
        return report(List.of(), 0);
    }

    @Override
    public CompletableFuture<Report> ofCluster() {
        return new PagedGather<>(
                        rpc,
                        PAGE,
                        "",
                        pages ->
                                pages.getLast().size() == PAGE_SIZE
                                        ? pages.getLast().getLast().id
                                        : null)
                .from(rpc.transport().others())
                .thenApply(this::reportWith);
    }

    private Report reportWith(List<NodePages<List<Entry>>> others) {
        return report(
                others.stream()
                        .flatMap(node -> node.pages().stream())
                        .flatMap(List::stream)
                        .toList(),
                (int) others.stream().filter(node -> !node.isComplete()).count());
    }

    private List<Entry> page(String after) {
        Router router = routers.get();
        return router.allRoutes().stream()
                .filter(route -> route.id().compareTo(after) > 0)
                .filter(route -> route.metrics().requests() + route.metrics().inFlight() > 0)
                .sorted(Comparator.comparing(Route::id))
                .limit(PAGE_SIZE)
                .map(route -> new Entry(route.id(), router.isDiscovered(route), statsOf(route)))
                .toList();
    }

    private Report report(Collection<Entry> remote, int missingNodes) {
        Router router = routers.get();
        Map<String, RouteStats> byId = new HashMap<>();
        for (Entry entry : remote) {
            byId.merge(entry.id, entry.stats, RouteStats::plus);
            if (entry.isDiscovered) {
                router.discover(entry.id);
            }
        }
        List<RouteTraffic> routes = new ArrayList<>();
        for (Route route : router.allRoutes()) {
            RouteStats stats = statsOf(route).plus(byId.getOrDefault(route.id(), RouteStats.EMPTY));
            routes.add(new RouteTraffic(route, router.isDiscovered(route), stats));
        }
        return new Report(router.revision(), routes, missingNodes);
    }
}
