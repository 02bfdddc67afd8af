package io.mainstay.head.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads.Handle;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.balance.ClientBalancer;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.session.RegistrySessionManager;
import io.mainstay.registry.v1.ClientFrame;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Serves the service registry's gRPC streaming protocol. Stop it before the registry.
public final class GrpcHead implements Head {

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration UNUSED_TICK = Duration.ofMillis(500);

    private final GrpcServer server;
    private final Handle ticker;
    private final OpenRegistryStreams openStreams;

    private GrpcHead(
            ProtocolTraffic traffic,
            ServerServiceDefinition service,
            List<ServerServiceDefinition> otherServices,
            Handle ticker,
            OpenRegistryStreams openStreams) {
        this.server =
                new GrpcServer(
                        traffic,
                        new GrpcServer.CallLimits(
                                GrpcLimits.MAX_FRAME_BYTES,
                                GrpcLimits.MAX_METADATA_BYTES,
                                GrpcLimits.MAX_CALLS_PER_CONNECTION),
                        builder ->
                                builder.addStreamTracerFactory(HelloSizeTracer.FACTORY)
                                        .addService(service)
                                        .addServices(otherServices));
        this.ticker = ticker;
        this.openStreams = openStreams;
    }

    /// Binds the port, and returns once clients can connect.
    ///
    /// @param sessions the head calls its `tick`
    /// @throws PortUnavailableException with a user-facing message; also if the certificate or key
    ///     is unusable
    public static GrpcHead start(
            GrpcHeadConfig config,
            ServiceRegistry registry,
            RegistrySessionManager sessions,
            PushEngine push,
            ClientBalancer balancer,
            BooleanSupplier isIsolated,
            Authenticator authenticator,
            Platform platform,
            ProtocolTraffic traffic,
            ServerServiceDefinition... otherServices)
            throws PortUnavailableException {
        HelloTimeoutTracker pending = new HelloTimeoutTracker(platform.clock());
        OpenRegistryStreams openStreams = new OpenRegistryStreams();
        RegistryStream.Context shared =
                new RegistryStream.Context(
                        config,
                        balancer.self(),
                        registry,
                        sessions,
                        push,
                        authenticator,
                        pending,
                        openStreams);
        ServerCallHandler<ClientFrame, byte[]> handler =
                new ServerCallHandler<>() {
                    @Override
                    public ServerCall.Listener<ClientFrame> startCall(
                            ServerCall<ClientFrame, byte[]> call, Metadata headers) {
                        call.sendHeaders(new Metadata());
                        RegistryStream stream = new RegistryStream(shared, call, headers);
                        HelloSizeTracer.onExceeded(stream::rejectLargeHello);
                        pending.add(stream);
                        return stream;
                    }
                };
        StreamRedirector redirector =
                new StreamRedirector(platform.clock(), balancer, openStreams.all());
        StreamFailover failover =
                new StreamFailover(platform.clock(), isIsolated, openStreams.all());
        Handle ticker =
                platform.threads()
                        .every(
                                "mainstay-sessions",
                                TICK,
                                UNUSED_TICK,
                                () -> {
                                    pending.tick();
                                    openStreams.tick();
                                    sessions.tick();
                                    redirector.tick();
                                    failover.tick();
                                    return sessions.count() > 0;
                                });
        GrpcHead head =
                new GrpcHead(
                        traffic,
                        ServerServiceDefinition.builder(RegistryMethodDescriptor.SERVICE)
                                .addMethod(RegistryMethodDescriptor.CONNECT, handler)
                                .build(),
                        List.of(otherServices),
                        ticker,
                        openStreams);
        head.listen(
                "grpc",
                config.host(),
                config.port(),
                config.certificate() == null || config.key() == null
                        ? null
                        : new TlsKeyFiles(config.certificate(), config.key()),
                config.clientCa());
        return head;
    }

    /// Opens a port, and closes the whole head if that fails.
    ///
    /// @param tls `null` for plaintext
    void listen(
            String id, String host, int port, @Nullable TlsKeyFiles tls, @Nullable Path clientCa)
            throws PortUnavailableException {
        try {
            server.listen(id, host, port, tls, clientCa);
        } catch (PortUnavailableException unavailable) {
            close();
            throw unavailable;
        }
    }

    @Override
    public List<Endpoint> endpoints() {
        return server.endpoints();
    }

    /// Returns the bound main port.
    public int port() {
        return endpoints().getFirst().port();
    }

    /// Returns the number of open streams.
    public int streams() {
        return openStreams.count();
    }

    /// Stops accepting streams and closes the open ones. Idempotent.
    @Override
    public void close() {
        ticker.close();
        server.close();
    }
}
