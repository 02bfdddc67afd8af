package io.mainstay.head.gateway;

import io.mainstay.common.Result;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.api.RouteChange;
import io.mainstay.gateway.filter.BulkheadRegistry;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.FilterServices;
import io.mainstay.gateway.filter.IdempotencyStore;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.filter.SharedRateLimiter;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RouteMetrics;
import io.mainstay.gateway.route.Router;
import io.mainstay.gateway.route.RouterBuilder;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.gateway.upstream.UpstreamConnectionPool;
import io.mainstay.head.gateway.upstream.UpstreamLoadBalancer;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// A gateway listener on loopback, with routes and instances that the test chooses.
final class GatewayFixture implements AutoCloseable {

    private final Map<String, ServiceInstancesView> services = new ConcurrentHashMap<>();
    private final TcpServer<Http1ClientConnection> server =
            new TcpServer<>(
                    ProtocolTraffic.untracked("gateway-test"), new TcpLimits(1_000, Duration.ZERO));
    private final TreeMap<String, String> settings = new TreeMap<>();
    private List<Clause> defaultFilters = List.of();
    private final List<RouteDefinition> routes = new ArrayList<>();
    private final Map<String, RouteMetrics> stats = new ConcurrentHashMap<>();
    private volatile Router router = buildRouter();
    private final Endpoint endpoint;
    private final Supplier<Http1ClientConnection> clients;

    /// An in-memory idempotency store. The znode store is tested with a real node.
    private final IdempotencyStore replies =
            new IdempotencyStore() {
                private final Map<String, Claim> known = new ConcurrentHashMap<>();

                @Override
                public CompletableFuture<Claim> claim(
                        String id, String fingerprint, long ttlMs, long waitMs) {
                    Claim before = known.putIfAbsent(id, new Claim.InProgress(fingerprint));
                    return CompletableFuture.completedFuture(
                            before == null ? new Claim.First() : before);
                }

                @Override
                public void complete(String id, String fingerprint, DirectResponse response) {
                    known.put(id, new Claim.Completed(fingerprint, response));
                }

                @Override
                public void release(String id) {
                    known.remove(id);
                }
            };

    GatewayFixture(Path directory) throws IOException {
        Platform platform = RealPlatform.at(directory);
        var clock = platform.clock();
        JwksCache keys = JwksCache.of((url, _) -> download(url), platform);
        LocalRateLimiter counts = new LocalRateLimiter(clock);
        GatewayResources shared =
                new GatewayResources(
                        new Routes(),
                        new UpstreamLoadBalancer((_, name) -> services.get(name), "near", clock),
                        new FilterServices(
                                new LocalRateLimiter(clock),
                                (key, limit) ->
                                        CompletableFuture.completedFuture(
                                                new SharedRateLimiter.Outcome(
                                                        counts.take(key, limit), true)),
                                new JwtTokenValidator(keys),
                                replies,
                                new BulkheadRegistry()),
                        LookupResources.of(platform, null, keys),
                        null,
                        new CircuitBreakerRegistry(clock),
                        new ResponseCache(clock, platform.memory().pool(PoolKind.GATEWAY_CACHE)),
                        platform.memory().pool(PoolKind.GATEWAY_BODIES),
                        UpstreamConnectionPool.Context.of(
                                platform.threads(),
                                OutboundPolicy.of(List.of(), true, own -> own == port()),
                                clock,
                                _ -> {
                                    throw new IllegalStateException("no TLS here");
                                },
                                platform.memory().pool(PoolKind.UNREAD_OUTPUT),
                                platform.memory().pool(PoolKind.GATEWAY_HTTP2)),
                        new AtomicInteger(),
                        new AtomicInteger(),
                        new AccessLog(false),
                        new UpstreamFailureLog(clock),
                        clock);
        EventLoopResourceRegistry loops =
                new EventLoopResourceRegistry(shared.poolContext(), platform.random());
        clients = () -> new Http1ClientConnection(shared, loops);
        endpoint = server.listen(new TcpPort("gateway", "http", "127.0.0.1", 0, null), clients);
    }

    /// Opens a second port, for TLS.
    int listen(SniCertificateStore certificates) throws IOException {
        return server.listen(
                        new TcpPort("gateway-tls", "https", "127.0.0.1", 0, null),
                        certificates,
                        clients)
                .port();
    }

    private static byte[] download(URI url) throws IOException {
        try (InputStream body = url.toURL().openStream()) {
            return body.readAllBytes();
        }
    }

    int port() {
        return endpoint.port();
    }

    private Router buildRouter() {
        RouterBuilder.Result result =
                RouterBuilder.build(
                        new RoutePlan(defaultFilters, settings, routes),
                        1,
                        id -> stats.computeIfAbsent(id, _ -> new RouteMetrics()));
        if (result.router() == null) {
            throw new IllegalArgumentException(result.problems().toString());
        }
        return result.router();
    }

    /// Adds a route that matches all requests that no earlier route matches.
    GatewayFixture route(String id, String uri, String... clauses) {
        List<Clause> predicates = new ArrayList<>();
        List<Clause> filters = new ArrayList<>();
        TreeMap<String, String> metadata = new TreeMap<>();
        for (String clause : clauses) {
            Clause read = Clause.of(clause);
            if (clause.startsWith("@")) {
                metadata.put(
                        clause.substring(1, clause.indexOf('=')),
                        clause.substring(clause.indexOf('=') + 1));
            } else if (io.mainstay.gateway.match.PredicateFactory.names().contains(read.name())) {
                predicates.add(read);
            } else {
                filters.add(read);
            }
        }
        return routes(List.of(new RouteDefinition(id, uri, 0, predicates, filters, metadata)));
    }

    /// Adds routes in one change, which also applies pending settings.
    GatewayFixture routes(List<RouteDefinition> more) {
        routes.addAll(more);
        router = buildRouter();
        return this;
    }

    /// Replaces all routes and settings.
    void replace(RoutePlan plan) {
        defaultFilters = plan.defaultFilters();
        settings.clear();
        settings.putAll(plan.settings());
        routes.clear();
        routes(plan.routes());
    }

    /// Sets a gateway-wide setting, which takes effect with the next route change.
    GatewayFixture setting(String key, String value) {
        settings.put(key, value);
        return this;
    }

    long requests(String route) {
        return stats.get(route).requests();
    }

    long inFlight(String route) {
        return stats.get(route).inFlight();
    }

    /// Registers instances on loopback.
    void service(String name, int... ports) {
        List<RegisteredInstance> instances = new ArrayList<>();
        for (int port : ports) {
            instances.add(
                    new RegisteredInstance(
                            new InstanceKey("default", name, "i" + port),
                            "",
                            "localhost",
                            "127.0.0.1",
                            new RegisteredInstance.Endpoint(port, true),
                            new RegisteredInstance.Endpoint(0, false),
                            "",
                            "",
                            "",
                            100,
                            new TreeMap<>(),
                            new TreeMap<>(),
                            new TreeMap<>(),
                            ServiceInstanceStatus.UP,
                            null,
                            new LeaseTerms(30_000, 90_000),
                            0,
                            0,
                            0,
                            0,
                            1,
                            1));
        }
        services.put(name, new ServiceInstancesView("default", name, 1, instances, Map.of()));
    }

    /// Sends bytes and reads until the gateway closes or the given number of responses has arrived.
    String sendAndRead(String bytes, int responses) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
            return read(socket, responses);
        }
    }

    Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port());
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        return socket;
    }

    /// Reads complete responses, with their bodies framed as their heads declare.
    static String read(Socket socket, int responses) throws IOException {
        StringBuilder text = new StringBuilder();
        InputStream in = socket.getInputStream();
        for (int i = 0; i < responses; i++) {
            int from = text.length();
            while (text.indexOf("\r\n\r\n", from) < 0) {
                int next = in.read();
                if (next < 0) {
                    return text.toString();
                }
                text.append((char) next);
            }
            String head = text.substring(from);
            if (head.contains("Transfer-Encoding: chunked")) {
                while (!text.toString().endsWith("0\r\n\r\n")) {
                    int next = in.read();
                    if (next < 0) {
                        return text + "<cut>";
                    }
                    text.append((char) next);
                }
            } else {
                int length = ScriptedService.length(head);
                byte[] body = in.readNBytes(length);
                text.append(new String(body, StandardCharsets.ISO_8859_1));
                if (body.length < length) {
                    return text + "<cut>";
                }
            }
        }
        return text.toString();
    }

    @Override
    public void close() {
        server.close();
    }

    private final class Routes implements Gateway {
        @Override
        public Router router() {
            return router;
        }

        @Override
        public List<PlanVersion> versions() {
            return List.of(PlanVersion.INITIAL);
        }

        @Override
        public CompletableFuture<Result<RouteChange>> replace(
                RoutePlan plan, long expected, ChangeInfo change) {
            throw new IllegalStateException("the test changes routes");
        }

        @Override
        public CompletableFuture<Result<RouteChange>> put(
                RouteDefinition route, ChangeInfo change) {
            throw new IllegalStateException("the test changes routes");
        }

        @Override
        public CompletableFuture<Result<RouteChange>> remove(String id, ChangeInfo change) {
            throw new IllegalStateException("the test changes routes");
        }

        @Override
        public CompletableFuture<Result<Result.Empty>> forgetNamespace(String namespace) {
            throw new IllegalStateException("the test changes routes");
        }

        @Override
        public CompletableFuture<Result<RouteChange>> restore(long revision, ChangeInfo change) {
            throw new IllegalStateException("the test changes routes");
        }

        @Override
        public void onChange(Runnable listener) {
            // Not used by the tests.
        }
    }
}
