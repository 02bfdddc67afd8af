package io.mainstay.head.web;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.head.base.ConnectionLimiter;
import io.mainstay.head.base.ListenerLimitMetrics;
import io.mainstay.head.base.PendingTlsHandshake;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.RenewingKeyManager;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.tcp.UnreadOutputGuard;
import io.mainstay.head.web.WebServerConfig.WebLimits;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocketFactory;

/// An HTTP/1.1 listener that spreads its connections over the given event loops. A connection stays
/// on one loop for its lifetime.
///
/// The handler runs on the connection's loop and must not block. If it throws, the client gets an
/// empty 500 response and the stack trace is logged. Requests above the limits never reach it: they
/// get 414 for the request line, or 431 for the headers.
public final class WebServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
    private static final long CLOSE_SECONDS = 10;

    private static final int FREE_PORT_ATTEMPTS = 5;

    /// Max characters of untrusted text in one log line.
    private static final int MAX_LOGGED_CHARS = 200;

    private static final ConnectionLimiter CONNECTIONS =
            new ConnectionLimiter("HTTP", HeapLimit.HTTP_CONNECTIONS.value());

    private final Vertx vertx;
    private final String deployment;
    private final int port;

    private WebServer(Vertx vertx, String deployment, int port) {
        this.vertx = vertx;
        this.deployment = deployment;
        this.port = port;
    }

    /// Starts listening, and returns once connections are accepted.
    ///
    /// @throws PortUnavailableException with a user-facing message, also if the certificate or key
    ///     is unusable
    public static WebServer start(
            Vertx vertx, int loops, WebServerConfig config, Handler<HttpServerRequest> handler)
            throws PortUnavailableException {
        return start(vertx, loops, config, handler, null);
    }

    /// Takes over a connection, with its TLS and its limits. Runs on the connection's event loop.
    public interface Http2Server {
        /// @param resume must run on that loop once the pipeline is ready for the connection's first bytes
        void adopt(Channel connection, Runnable resume);
    }

    /// Starts listening on a port that is shared with a server for the clients that speak only HTTP/2.
    public static WebServer startShared(
            Vertx vertx,
            WebServerConfig config,
            Handler<HttpServerRequest> handler,
            Http2Server http2)
            throws PortUnavailableException {
        return start(vertx, HttpEventLoops.defaultLoopCount(), config, handler, http2);
    }

    private static WebServer start(
            Vertx vertx,
            int loops,
            WebServerConfig config,
            Handler<HttpServerRequest> handler,
            @Nullable Http2Server http2)
            throws PortUnavailableException {
        Handler<HttpServerRequest> safeHandler = request -> handleSafely(request, handler);
        SslContext tls = sslContext(config);
        // Loops share a listener by its port number, so only a single loop can let the operating
        // system pick the port.
        boolean pickFreePort = config.port() == 0 && loops > 1;
        for (int attempt = 1; ; attempt++) {
            int port = pickFreePort ? freePort(config) : config.port();
            AtomicInteger boundPort = new AtomicInteger();
            HttpServerOptions options = options(config, port);
            try {
                String deployment =
                        vertx.deployVerticle(
                                        () ->
                                                new Listener(
                                                        options,
                                                        tls,
                                                        config,
                                                        safeHandler,
                                                        boundPort,
                                                        http2),
                                        new DeploymentOptions().setInstances(loops))
                                .toCompletionStage()
                                .toCompletableFuture()
                                .join();
                return new WebServer(vertx, deployment, boundPort.get());
            } catch (CompletionException failed) {
                if (!pickFreePort || attempt == FREE_PORT_ATTEMPTS) {
                    Throwable cause = failed.getCause() == null ? failed : failed.getCause();
                    throw unavailable(config, cause);
                }
                LOG.debug(
                        "Free port {} was taken by another process before it could be bound",
                        port,
                        failed);
            }
        }
    }

    private static PortUnavailableException unavailable(WebServerConfig config, Throwable cause) {
        return PortUnavailableException.of(config.head(), config.host(), config.port(), cause);
    }

    private static int freePort(WebServerConfig config) throws PortUnavailableException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName(config.host()))) {
            return probe.getLocalPort();
        } catch (IOException failed) {
            throw unavailable(config, failed);
        }
    }

    /// Starts listening on as many loops as [HttpEventLoops#start()] creates.
    public static WebServer start(
            Vertx vertx, WebServerConfig config, Handler<HttpServerRequest> handler)
            throws PortUnavailableException {
        return start(vertx, HttpEventLoops.defaultLoopCount(), config, handler);
    }

    /// Returns the bound port.
    public int port() {
        return port;
    }

    /// Stops accepting connections and closes the open ones. Idempotent; must not be called on an
    /// event loop.
    @Override
    public void close() {
        if (!vertx.deploymentIDs().contains(deployment)) {
            return;
        }
        try {
            vertx.undeploy(deployment)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException failed) {
            LOG.warn("The listener on port {} did not close cleanly", port, failed);
        }
    }

    private static HttpServerOptions options(WebServerConfig config, int port) {
        WebLimits limits = config.limits();
        return new HttpServerOptions()
                .setHost(config.host())
                .setPort(port)
                .setTcpNoDelay(true)
                .setReuseAddress(true)
                .setAcceptBacklog(4096)
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
                .setIdleTimeout((int) limits.idleTimeout().toMillis())
                .setMaxInitialLineLength(limits.requestLineBytes())
                .setMaxHeaderSize(limits.headerBytes())
                .setHandle100ContinueAutomatically(true)
                // No head uses WebSockets, and each of these options would add a handler to
                // every request.
                .setPerMessageWebSocketCompressionSupported(false)
                .setPerFrameWebSocketCompressionSupported(false)
                .setHttp2ClearTextEnabled(false);
    }

    private static @Nullable TlsKeyFiles keyFiles(WebServerConfig config) {
        return config.certificate() == null || config.key() == null
                ? null
                : new TlsKeyFiles(config.certificate(), config.key());
    }

    /// Vert.x's own TLS cannot also accept plaintext, and hides a connection from the limits until its
    /// handshake is done.
    private static @Nullable SslContext sslContext(WebServerConfig config)
            throws PortUnavailableException {
        TlsKeyFiles files = keyFiles(config);
        if (files == null) {
            return null;
        }
        try {

            var defaults = (SSLServerSocketFactory) SSLServerSocketFactory.getDefault();
            SslContextBuilder builder =
                    SslContextBuilder.forServer(new RenewingKeyManager(files))
                            .sslProvider(SslProvider.JDK)
                            .ciphers(List.of(defaults.getDefaultCipherSuites()));
            Path clientCa = config.clientCa();
            if (clientCa != null) {
                builder.trustManager(clientCa.toFile()).clientAuth(ClientAuth.OPTIONAL);
            }
            return builder.build();
        } catch (InvalidFileException | SSLException | IllegalArgumentException unusable) {
            throw unavailable(config, unusable);
        }
    }

    private static void handleSafely(
            HttpServerRequest request, Handler<HttpServerRequest> handler) {
        try {
            handler.handle(request);
        } catch (RuntimeException error) {
            LOG.error("Failed to handle {} {}", request.method(), request.path(), error);
            HttpResponses.reject(request, 500, "");
        }
    }

    /// Handles a request that the decoder rejected: 414, 431, or 400 for malformed HTTP.
    private static void onInvalidRequest(HttpServerRequest request) {
        if (LOG.isInfoEnabled()) {
            Throwable cause = request.decoderResult().cause();
            LOG.info(
                    "Rejected a request from {} on port {}: {}",
                    request.remoteAddress(),
                    request.localAddress().port(),
                    cause == null
                            ? "malformed request"
                            : sanitizeForLog(String.valueOf(cause.getMessage())));
        }
        HttpServerRequest.DEFAULT_INVALID_REQUEST_HANDLER.handle(request);
    }

    /// Prevents untrusted text from forging log lines or flooding the log.
    private static String sanitizeForLog(String text) {
        String clean = text.replaceAll("\\p{Cntrl}", "?");
        return clean.length() <= MAX_LOGGED_CHARS
                ? clean
                : clean.substring(0, MAX_LOGGED_CHARS) + "…";
    }

    private record LimitedConnection(ChannelHandlerContext context, PipelinedRequestGuard requests)
            implements ConnectionLimiter.Connection {
        @Override
        public boolean isIdle() {
            return requests.isIdle();
        }

        @Override
        public void close() {
            context.close();
        }
    }

    /// The part of the listener that runs on one event loop.
    private static final class Listener extends AbstractVerticle {
        private final HttpServerOptions options;
        private final @Nullable SslContext tls;
        private final WebServerConfig config;
        private final Handler<HttpServerRequest> handler;
        private final AtomicInteger boundPort;
        private final @Nullable Http2Server http2;

        Listener(
                HttpServerOptions options,
                @Nullable SslContext tls,
                WebServerConfig config,
                Handler<HttpServerRequest> handler,
                AtomicInteger boundPort,
                @Nullable Http2Server http2) {
            this.options = options;
            this.tls = tls;
            this.config = config;
            this.handler = handler;
            this.boundPort = boundPort;
            this.http2 = http2;
        }

        @Override
        public void start(Promise<Void> started) {
            var streams = new ResponseStreams(vertx, config.traffic().pool(PoolKind.HTTP_STREAMS));
            HttpServer server =
                    vertx.createHttpServer(options)
                            .connectionHandler(connection -> onConnected(connection, streams))
                            .invalidRequestHandler(WebServer::onInvalidRequest)
                            .requestHandler(
                                    request ->
                                            PipelinedResponseGate.whenWritable(request, handler));
            server.listen()
                    .onSuccess(listening -> boundPort.set(listening.actualPort()))
                    .<Void>mapEmpty()
                    .onComplete(started);
        }

        /// Runs before the connection's first byte is read.
        private void onConnected(HttpConnection connection, ResponseStreams streams) {
            ChannelHandlerContext context = ((ConnectionBase) connection).channelHandlerContext();

            ProtocolTraffic traffic = config.traffic();
            context.channel()
                    .attr(RequestBodyReader.MEMORY)
                    .set(traffic.pool(PoolKind.HTTP_BODIES));
            context.channel().attr(ResponseStreams.OF_CHANNEL).set(streams);
            PipelinedRequestGuard requests =
                    new PipelinedRequestGuard(traffic.pool(PoolKind.HTTP_PIPELINED));
            LimitedConnection limited = new LimitedConnection(context, requests);
            if (!CONNECTIONS.admit(
                    limited, boundPort.get(), tls != null, traffic.hasMemoryForConnection())) {
                limited.close();
                return;
            }
            context.channel().closeFuture().addListener(_ -> CONNECTIONS.release(limited));
            Http2Server other = http2;
            if (other == null) {
                guard(connection, context, requests);
                return;
            }
            BiConsumer<Boolean, Runnable> onDetected =
                    (isHttp2, resume) -> {
                        if (isHttp2) {
                            CONNECTIONS.release(limited);
                            removeHandlersAfterFirst(context.pipeline());
                            other.adopt(context.channel(), resume);
                        } else {
                            guard(connection, context, requests);
                            resume.run();
                        }
                    };
            context.pipeline().addFirst(new Http2Detector(boundPort.get(), onDetected));
        }

        private static void removeHandlersAfterFirst(ChannelPipeline pipeline) {
            while (!pipeline.last().equals(pipeline.first())) {
                pipeline.removeLast();
            }
        }

        /// Adds a handler at the front, but behind one that holds the connection's first bytes.
        private static void addFirst(ChannelPipeline pipeline, ChannelHandler handler) {
            ChannelHandlerContext detector = pipeline.context(Http2Detector.class);
            if (detector == null) {
                pipeline.addFirst(handler);
            } else {
                pipeline.addAfter(detector.name(), null, handler);
            }
        }

        private void guard(
                HttpConnection connection,
                ChannelHandlerContext context,
                PipelinedRequestGuard requests) {
            ChannelPipeline pipeline = context.pipeline();
            ProtocolTraffic traffic = config.traffic();
            // One read at a time, so that a few busy clients cannot delay a health check for long.
            context.channel()
                    .config()
                    .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
                    .maxMessagesPerRead(1);
            pipeline.addBefore(context.name(), "slow-reader", new SlowReaderFilter());
            pipeline.addBefore(context.name(), "pipelined-requests", requests);
            ClientTraffic client = HttpTrafficMeter.install(context, traffic, tls != null);
            RequestHeaderTimeout.install(pipeline, config.limits().headerTimeout());
            new IncompleteHeaderGuard(traffic.pool(PoolKind.HTTP_HEADERS)).install(pipeline);
            if (tls != null) {
                connection.exceptionHandler(
                        error -> LOG.debug("A connection to a TLS port failed", error));
                addFirst(
                        pipeline,
                        config.tlsOptional() ? optionalTlsHandler(tls) : tlsHandler(context, tls));
            }
            var unread = new UnreadOutputGuard(pipeline, traffic.pool(PoolKind.UNREAD_OUTPUT));
            client.countMemory(unread::countedBytes);
            addFirst(pipeline, unread);
        }

        private ChannelHandler optionalTlsHandler(SslContext keys) {
            return new OptionalSslHandler(keys) {
                @Override
                protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext same) {
                    return tlsHandler(context, same);
                }
            };
        }

        private SslHandler tlsHandler(ChannelHandlerContext context, SslContext keys) {
            Channel channel = context.channel();
            PendingTlsHandshake handshake =
                    PendingTlsHandshake.begin(
                            boundPort.get(),
                            context.executor().ticker()::nanoTime,
                            () -> UnreadOutputGuard.abort(channel));
            SslHandler encryption = keys.newHandler(context.alloc());
            encryption.handshakeFuture().addListener(_ -> handshake.end());
            channel.closeFuture().addListener(_ -> handshake.end());
            return encryption;
        }
    }

    public static void registerLimits(ListenerLimitMetrics metrics) {
        metrics.connections("http", CONNECTIONS);
    }
}
