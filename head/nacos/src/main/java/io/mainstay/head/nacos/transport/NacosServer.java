package io.mainstay.head.nacos.transport;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ServerStreamTracer;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.LoginTokens;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.platform.Clock;

import java.util.List;
import java.util.Objects;

/// Listens on the HTTP port, and on the gRPC port that clients derive from it.
public final class NacosServer implements Head {
    public static final String GRPC_ID = "nacos-grpc";
    public static final int GRPC_PORT_OFFSET = 1_000;
    public static final int MAX_HTTP_PORT = 65_535 - GRPC_PORT_OFFSET;

    /// Fits the largest document after URL encoding.
    static final int MAX_REQUEST_BYTES = 4 << 20;

    private static final GrpcServer.CallLimits LIMITS =
            new GrpcServer.CallLimits(MAX_REQUEST_BYTES, 8 << 10, 256);
    private static final int FLOW_CONTROL_WINDOW_BYTES = 1 << 20;
    private static final int FREE_PORT_ATTEMPTS = 50;

    private final WebServer http;
    private final GrpcServer grpc;
    private final NacosConnections connections;
    private final List<Endpoint> endpoints;

    private NacosServer(
            WebServer http, Endpoint httpEndpoint, GrpcServer grpc, NacosConnections connections) {
        this.http = http;
        this.grpc = grpc;
        this.connections = connections;
        this.endpoints = List.of(httpEndpoint, grpc.endpoints().getFirst());
    }

    /// Opens both ports or neither. Port 0 picks a free pair.
    public static NacosServer start(HeadContext context, HeadPort port, NacosRoutes routes)
            throws PortUnavailableException {
        Clock clock = context.platform().clock();
        var authenticator =
                new NacosAuthenticator(
                        context.authenticator(ClientProtocol.NACOS),
                        context.services().get(LoginTokens.class),
                        clock);
        var connections = new NacosConnections(authenticator, clock);
        var router =
                new NacosHttpRouter(
                        routes,
                        authenticator,
                        HostHeaderCheck.of(context.host(), context.loopback()));
        WebServerConfig web = WebServerConfig.of(context, port, MAX_REQUEST_BYTES);
        for (int attempt = 1; ; attempt++) {
            WebServer http =
                    WebServer.start(
                            context.services()
                                    .get(FeatureEventLoops.class)
                                    .of(FeatureEventLoops.Feature.NACOS),
                            web,
                            router);
            try {
                GrpcServer grpc = grpcServer(context, routes, connections);
                grpc.listenOnOnePort(GRPC_ID, context, port, http.port() + GRPC_PORT_OFFSET);
                return new NacosServer(http, web.endpoint(http.port()), grpc, connections);
            } catch (PortUnavailableException failed) {
                http.close();
                if (web.port() != 0 || attempt == FREE_PORT_ATTEMPTS) {
                    // Name the key that moves this port.
                    throw PortUnavailableException.of(
                            port.id(),
                            context.host(),
                            http.port() + GRPC_PORT_OFFSET,
                            Objects.requireNonNullElse(failed.getCause(), failed));
                }
            }
        }
    }

    private static GrpcServer grpcServer(
            HeadContext context, NacosRoutes routes, NacosConnections connections) {
        return new GrpcServer(
                context.traffic(GRPC_ID),
                LIMITS,
                builder -> {
                    // The memory limits count a request by its size on the wire.
                    builder.decompressorRegistry(
                            DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false));
                    // A fixed window saves the pings that would tune it.
                    builder.flowControlWindow(FLOW_CONTROL_WINDOW_BYTES);
                    builder.addTransportFilter(connections)
                            .addServices(new NacosGrpcRouter(routes, connections).services());
                    context.services()
                            .find(ServerStreamTracer.Factory.class)
                            .ifPresent(builder::addStreamTracerFactory);
                });
    }

    public boolean hasConnections() {
        return !connections.isEmpty();
    }

    /// Asks every gRPC client to connect to its next server.
    public void resetConnections() {
        connections.resetAll();
    }

    @Override
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    @Override
    public void close() {
        http.close();
        connections.drain();
        grpc.close();
    }
}
