package io.mainstay.head.grpc;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial;
import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads.Handle;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.session.RegistrySessionManager;
import io.mainstay.registry.v1.ClientFrame;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/// Serves the service registry's gRPC streaming protocol. Stop it before the registry.
public final class GrpcHead implements Head {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcHead.class);

    /// The gRPC logger that reports each failed connection with a stack trace. The strong reference
    /// keeps its filter from being garbage collected.
    private static final java.util.logging.Logger TRANSPORT_LOG =
            java.util.logging.Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

    /// The gRPC logger that reports each HTTP/2 stream error with a stack trace. A client can cause
    /// thousands a second, by opening more streams than it may.
    private static final java.util.logging.Logger STREAM_LOG =
            java.util.logging.Logger.getLogger("io.grpc.netty.NettyServerHandler");

    static {
        STREAM_LOG.setFilter(logRecord -> !(logRecord.getThrown() instanceof Http2Exception));
        TRANSPORT_LOG.setFilter(
                logRecord -> {
                    Throwable cause = logRecord.getThrown();
                    LOG.info(
                            "Closed a gRPC connection: {}",
                            cause instanceof Http2Exception
                                    ? "the client did not send valid HTTP/2"
                                    : cause == null ? "" : cause.getClass().getSimpleName());
                    return false;
                });
    }

    private static final Status TOO_MANY_PENDING_HELLOS =
            Status.UNAVAILABLE.withDescription(
                    "%d streams are waiting for their Hello frame. Retry later."
                            .formatted(GrpcLimits.MAX_PENDING_HELLOS));

    private static final Duration TICK = Duration.ofMillis(100);

    /// Idle connections are pinged at this interval, so that half-open ones get closed.
    private static final long PING_SECONDS = 20;

    private static final long CLOSE_SECONDS = 2;

    private final ServerServiceDefinition service;
    private final Handle ticker;
    private final OpenRegistryStreams openStreams;
    private final List<Server> servers = new CopyOnWriteArrayList<>();
    private final List<Endpoint> endpoints = new CopyOnWriteArrayList<>();

    private GrpcHead(
            ServerServiceDefinition service, Handle ticker, OpenRegistryStreams openStreams) {
        this.service = service;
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
            Authenticator authenticator,
            Platform platform)
            throws PortUnavailableException {
        HelloTimeoutTracker pending = new HelloTimeoutTracker(platform.clock());
        OpenRegistryStreams openStreams = new OpenRegistryStreams();
        RegistryStream.Context shared =
                new RegistryStream.Context(
                        config, registry, sessions, push, authenticator, pending, openStreams);
        ServerCallHandler<ClientFrame, byte[]> handler =
                new ServerCallHandler<>() {
                    @Override
                    public ServerCall.Listener<ClientFrame> startCall(
                            ServerCall<ClientFrame, byte[]> call, Metadata headers) {
                        if (pending.isFull()) {
                            call.close(TOO_MANY_PENDING_HELLOS, new Metadata());
                            return new ServerCall.Listener<>() {};
                        }
                        call.sendHeaders(new Metadata());
                        RegistryStream stream = new RegistryStream(shared, call, headers);
                        HelloSizeTracer.onExceeded(stream::rejectLargeHello);
                        pending.add(stream);
                        return stream;
                    }
                };
        Handle ticker =
                platform.threads()
                        .every(
                                "mainstay-sessions",
                                TICK,
                                () -> {
                                    pending.tick();
                                    openStreams.tick();
                                    sessions.tick();
                                });
        GrpcHead head =
                new GrpcHead(
                        ServerServiceDefinition.builder(RegistryMethodDescriptor.SERVICE)
                                .addMethod(RegistryMethodDescriptor.CONNECT, handler)
                                .build(),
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
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
                        .directExecutor()
                        // With more reads at a time, the frame decoder's buffer grows to 1 MiB.
                        .withChildOption(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1))
                        .maxInboundMessageSize(GrpcLimits.MAX_FRAME_BYTES)
                        .maxInboundMetadataSize(GrpcLimits.MAX_METADATA_BYTES)
                        .maxConcurrentCallsPerConnection(GrpcLimits.MAX_CALLS_PER_CONNECTION)
                        .permitKeepAliveTime(1, TimeUnit.SECONDS)
                        .permitKeepAliveWithoutCalls(false)
                        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(PING_SECONDS / 2, TimeUnit.SECONDS)
                        .handshakeTimeout(10, TimeUnit.SECONDS)
                        .addStreamTracerFactory(HelloSizeTracer.FACTORY)
                        .addService(service);
        try {
            if (tls != null) {
                TlsKeyMaterial keys = TlsKeyMaterial.read("certificate", "key", tls);
                SslContextBuilder ssl = SslContextBuilder.forServer(keys.key(), keys.chain());
                if (clientCa != null) {
                    ssl.trustManager(clientCa.toFile()).clientAuth(ClientAuth.OPTIONAL);
                }
                builder.sslContext(GrpcSslContexts.configure(ssl).build());
            }
            Server server = builder.build().start();
            servers.add(server);
            endpoints.add(new Endpoint(id, tls == null ? "http" : "https", host, server.getPort()));
        } catch (SSLException | InvalidFileException | IllegalArgumentException invalid) {
            close();
            throw PortUnavailableException.of(id, host, port, invalid);
        } catch (IOException bindFailure) {
            close();
            throw PortUnavailableException.of(
                    id,
                    host,
                    port,
                    bindFailure.getCause() == null ? bindFailure : bindFailure.getCause());
        }
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.copyOf(endpoints);
    }

    /// Returns the bound main port.
    public int port() {
        return endpoints.getFirst().port();
    }

    /// Returns the number of open streams.
    public int streams() {
        return openStreams.count();
    }

    /// Stops accepting streams and closes the open ones. Idempotent.
    @Override
    public void close() {
        ticker.close();
        servers.forEach(Server::shutdownNow);
        try {
            for (Server server : servers) {
                server.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
