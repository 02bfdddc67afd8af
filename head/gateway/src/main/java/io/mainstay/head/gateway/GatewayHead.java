package io.mainstay.head.gateway;

import io.mainstay.common.setting.Setting;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.filter.Leases;
import io.mainstay.gateway.filter.Limits;
import io.mainstay.gateway.filter.Means;
import io.mainstay.gateway.filter.Rooms;
import io.mainstay.gateway.filter.TokenFilter;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.gateway.upstream.Balancer;
import io.mainstay.head.gateway.upstream.TargetGuard;
import io.mainstay.head.gateway.upstream.Upstreams;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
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

/// The gateway's ports. They open with the first route: a node without routes takes no port that another program may need.
final class GatewayHead implements Head {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayHead.class);
    private static final Duration LOOKS = Duration.ofSeconds(5);

    private final HeadContext context;
    private final Gateway gateway;
    private final FetchedKeys keys;
    private final Shared shared;
    private final TcpServer<ClientConnection> server;
    private final Loops loops;
    private final List<Endpoint> endpoints = new CopyOnWriteArrayList<>();
    private final Certificates certificates;
    private final ServiceTls services;
    private final Handle watch;
    private boolean closed;

    private GatewayHead(HeadContext context, int mostClients) {
        this.context = context;
        this.gateway = context.services().get(Gateway.class);
        var clock = context.platform().clock();
        this.keys = new FetchedKeys(context.platform().threads(), clock);
        this.services =
                new ServiceTls(
                        file(context, GatewayHeadFactory.SERVICE_CA),
                        file(context, GatewayHeadFactory.SERVICE_CERTIFICATES));
        this.shared =
                new Shared(
                        gateway,
                        balancer(context),
                        new Means(
                                new Limits(clock),
                                new Leases(
                                        new StoredBudgets(
                                                context.services().get(Coordination.class), clock),
                                        clock),
                                keys,
                                new StoredReplies(
                                        context.services().get(Coordination.class), clock),
                                new Rooms()),
                        new Breakers(clock),
                        new AnswerCache(clock),
                        Upstreams.Shared.of(
                                context.platform().threads(),
                                TargetGuard.of(context.endpoints(), context.loopback()),
                                clock,
                                services::context),
                        new AtomicInteger(),
                        new AtomicInteger(),
                        new AccessLog(context.settings().isOn(GatewayHeadFactory.ACCESS_LOG.key())),
                        clock);
        this.loops = new Loops(shared.upstreams(), context.platform().random());
        this.server = new TcpServer<>("gateway", new TcpLimits(mostClients, Duration.ZERO));
        this.certificates =
                new Certificates(
                        context.tls(),
                        context.settings().path(Certificates.KEY).orElse(null),
                        file(context, GatewayHeadFactory.CLIENT_CA),
                        file(context, GatewayHeadFactory.CLIENT_REVOKED));
        this.watch = context.platform().threads().every("gateway-look", LOOKS, this::look);
    }

    private void look() {
        server.each(ClientConnection::look);
        certificates.look();
        services.look();
        connectAhead();
    }

    /// For routes that want it: the first request then finds a connection.
    private void connectAhead() {
        List<Route> routes = gateway.router().routes().stream().filter(Route::ahead).toList();
        if (!routes.isEmpty() && !endpoints.isEmpty()) {
            server.eachLoop(
                    loop -> {
                        Upstreams upstreams = loops.apply(loop).upstreams();
                        for (Route route : routes) {
                            shared.balancer()
                                    .well(route.uri(), route.balance())
                                    .forEach(
                                            backend ->
                                                    upstreams.askAhead(
                                                            backend.with(route.certificate()),
                                                            route.connectMs()));
                        }
                    });
        }
    }

    private static @Nullable Path file(HeadContext context, Setting setting) {
        return context.settings().path(setting.key()).orElse(null);
    }

    private static Balancer balancer(HeadContext context) {
        ServiceRegistry registry = context.services().get(ServiceRegistry.class);
        return new Balancer(
                (namespace, service) -> registry.view(namespace).service(service),
                context.settings().text(GatewayHeadFactory.ZONE.key()),
                context.platform().clock());
    }

    /// @throws PortUnavailableException if there are routes and their port is taken
    static GatewayHead start(HeadContext context, int mostClients) throws PortUnavailableException {
        GatewayHead head = new GatewayHead(context, mostClients);
        try {
            head.open();
        } catch (PortUnavailableException taken) {
            head.close();
            throw taken;
        }
        head.fetchKeys();
        head.connectAhead();
        head.gateway.onChange(head::openLater);
        return head;
    }

    private synchronized void open() throws PortUnavailableException {
        if (closed || !endpoints.isEmpty() || !gateway.router().leadsSomewhere()) {
            return;
        }
        if (GatewayHeadFactory.PLAIN.isOn(context.settings())) {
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
                    server.listen(port, certificates, () -> new ClientConnection(shared, loops)));
        }
    }

    private void listen(TcpPort port) throws PortUnavailableException {
        endpoints.add(server.listen(port, () -> new ClientConnection(shared, loops)));
    }

    /// So that the first request need not wait for them.
    private void fetchKeys() {
        gateway.router().routes().stream()
                .flatMap(route -> route.filters().stream())
                .filter(TokenFilter.class::isInstance)
                .map(filter -> ((TokenFilter) filter).rule().keys())
                .distinct()
                .forEach(keys::fetch);
    }

    /// Routes came while the node runs.
    private void openLater() {
        fetchKeys();
        try {
            boolean before = endpoints.isEmpty();
            open();
            if (before && !endpoints.isEmpty()) {
                LOG.info("the gateway listens: {}", endpoints.stream().map(Endpoint::url).toList());
            }
            connectAhead();
        } catch (PortUnavailableException taken) {
            LOG.error("The gateway has routes and cannot listen: {}", taken.getMessage());
        }
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.copyOf(endpoints);
    }

    int clients() {
        return server.count();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        watch.close();
        server.close();
        keys.close();
    }
}
