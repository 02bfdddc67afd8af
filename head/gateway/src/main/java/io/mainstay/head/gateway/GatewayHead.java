package io.mainstay.head.gateway;

import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.Setting;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.GatewayStats;
import io.mainstay.gateway.filter.BulkheadRegistry;
import io.mainstay.gateway.filter.FilterServices;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.filter.SharedRateLimiter;
import io.mainstay.gateway.filter.TokenFilter;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.gateway.upstream.UpstreamConnectionPool;
import io.mainstay.head.gateway.upstream.UpstreamLoadBalancer;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.platform.Threads.Handle;
import io.mainstay.registry.api.ServiceRegistry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs the gateway's listeners. They open when the first route exists, so that a node without
/// routes does not occupy a port that another program may need.
final class GatewayHead implements Head {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayHead.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final HeadContext context;
    private final Gateway gateway;
    private final JwksCache jwks;
    private final GatewayResources resources;
    private final TcpServer<Http1ClientConnection> server;
    private final EventLoopResourceRegistry loops;
    private final List<Endpoint> endpoints = new CopyOnWriteArrayList<>();
    private final SniCertificateStore certificates;
    private final UpstreamTlsContextCache upstreamTls;
    private final Handle periodicTask;
    private boolean closed;

    private GatewayHead(HeadContext context, int maxClients) {
        this.context = context;
        this.gateway = context.services().get(Gateway.class);
        var clock = context.platform().clock();
        var memory = context.platform().memory();
        this.jwks = context.services().get(JwksCache.class);
        this.upstreamTls =
                new UpstreamTlsContextCache(
                        file(context, GatewayHeadFactory.SERVICE_CA),
                        file(context, GatewayHeadFactory.SERVICE_CERTIFICATES));
        Path staticRoot = file(context, GatewayHeadFactory.STATIC_ROOT);
        this.resources =
                new GatewayResources(
                        gateway,
                        createBalancer(context),
                        new FilterServices(
                                new LocalRateLimiter(clock),
                                context.services().get(SharedRateLimiter.class),
                                new JwtTokenValidator(jwks),
                                new ZnodeIdempotencyStore(
                                        context.services().get(Coordination.class), clock),
                                new BulkheadRegistry()),
                        LookupResources.of(
                                context.platform(),
                                context.services().find(KeyspaceService.class).orElse(null),
                                jwks),
                        staticRoot == null
                                ? null
                                : new StaticFileStore(staticRoot, context.platform().threads()),
                        new CircuitBreakerRegistry(clock),
                        new ResponseCache(clock, memory.pool(PoolKind.GATEWAY_CACHE)),
                        memory.pool(PoolKind.GATEWAY_BODIES),
                        UpstreamConnectionPool.Context.of(
                                context.platform().threads(),
                                context.services().get(OutboundPolicy.class),
                                clock,
                                upstreamTls::context,
                                memory.pool(PoolKind.UNREAD_OUTPUT).partOf("gateway"),
                                memory.pool(PoolKind.GATEWAY_HTTP2)),
                        new AtomicInteger(),
                        new AtomicInteger(),
                        new AccessLog(context.settings().isOn(GatewayHeadFactory.ACCESS_LOG.key())),
                        new UpstreamFailureLog(context.platform().clock()),
                        clock);
        context.services().get(GatewayStats.class).setBreakers(resources.breakers()::stateOf);
        this.loops =
                new EventLoopResourceRegistry(resources.poolContext(), context.platform().random());
        this.server =
                new TcpServer<>(
                        context.traffic("gateway"), new TcpLimits(maxClients, Duration.ZERO));
        this.certificates =
                new SniCertificateStore(
                        context.tls(),
                        context.settings().path(SniCertificateStore.KEY).orElse(null),
                        file(context, GatewayHeadFactory.CLIENT_CA),
                        file(context, GatewayHeadFactory.CLIENT_REVOKED));
        this.periodicTask =
                context.platform()
                        .threads()
                        .every("gateway-timer", CHECK_INTERVAL, this::runPeriodicTasks);
    }

    private void runPeriodicTasks() {
        server.forEachConnection(Http1ClientConnection::checkTimeouts);
        certificates.reload();
        upstreamTls.evictChanged();
        preconnect();
    }

    /// Opens connections in advance for the routes that enable it, so that the first request finds
    /// one.
    private void preconnect() {
        List<Route> routes =
                gateway.router().routes().stream().filter(Route::connectAhead).toList();
        if (!routes.isEmpty() && !endpoints.isEmpty()) {
            server.forEachLoop(
                    loop -> {
                        UpstreamConnectionPool upstreams = loops.apply(loop).pool();
                        for (Route route : routes) {
                            resources
                                    .balancer()
                                    .healthyInstances(route.uri(), route.balance())
                                    .forEach(
                                            backend ->
                                                    upstreams.preconnect(
                                                            backend.withClientCertificate(
                                                                    route.certificate()),
                                                            route.connectTimeoutMs()));
                        }
                    });
        }
    }

    private static @Nullable Path file(HeadContext context, Setting setting) {
        return context.settings().path(setting.key()).orElse(null);
    }

    private static UpstreamLoadBalancer createBalancer(HeadContext context) {
        ServiceRegistry registry = context.services().get(ServiceRegistry.class);
        return new UpstreamLoadBalancer(
                new NodeRegistryLookup(registry),
                context.settings().text(GatewayHeadFactory.ZONE.key()),
                context.platform().clock());
    }

    /// @throws PortUnavailableException if there are routes and the port is in use
    static GatewayHead start(HeadContext context, int maxClients) throws PortUnavailableException {
        GatewayHead head = new GatewayHead(context, maxClients);
        try {
            head.open();
        } catch (PortUnavailableException e) {
            head.close();
            throw e;
        }
        head.fetchKeys();
        head.preconnect();
        head.gateway.onChange(head::onRoutesChanged);
        return head;
    }

    private synchronized void open() throws PortUnavailableException {
        if (closed || !endpoints.isEmpty() || !gateway.router().hasRoutes()) {
            return;
        }
        if (GatewayHeadFactory.PLAIN.isEnabled(context.settings())) {
            listen(TcpPort.of(context, GatewayHeadFactory.PLAIN, "http"));
        }
        openSecure();
    }

    private void openSecure() throws PortUnavailableException {
        if (context.settings().isOn(GatewayHeadFactory.SECURE.id() + ".enabled")
                && !certificates.isEmpty()) {
            TcpPort port =
                    new TcpPort(
                            GatewayHeadFactory.SECURE.id(),
                            "https",
                            context.host(),
                            GatewayHeadFactory.SECURE.port(context.settings()),
                            null);
            endpoints.add(
                    server.listen(
                            port, certificates, () -> new Http1ClientConnection(resources, loops)));
        }
    }

    private void listen(TcpPort port) throws PortUnavailableException {
        endpoints.add(server.listen(port, () -> new Http1ClientConnection(resources, loops)));
    }

    /// Prefetches token signing keys, so that the first request does not wait for them.
    private void fetchKeys() {
        gateway.router().routes().stream()
                .flatMap(route -> route.filters().stream())
                .filter(TokenFilter.class::isInstance)
                .map(filter -> ((TokenFilter) filter).rule().keySource())
                .distinct()
                .forEach(jwks::prefetch);
    }

    /// Handles a route change while the node is running.
    private void onRoutesChanged() {
        fetchKeys();
        try {
            boolean wasClosed = endpoints.isEmpty();
            open();
            if (wasClosed && !endpoints.isEmpty()) {
                LOG.info(
                        "Gateway is listening on {}",
                        endpoints.stream().map(Endpoint::url).toList());
            }
            preconnect();
        } catch (PortUnavailableException e) {
            context.reportUnavailable(e);
        }
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.copyOf(endpoints);
    }

    int clientCount() {
        return server.connectionCount();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        periodicTask.close();
        server.close();
        if (resources.files() instanceof StaticFileStore files) {
            files.close();
        }
    }
}
