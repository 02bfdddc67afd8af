package io.mainstay.head.web;

import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.web.WebServerConfig.WebLimits;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.impl.ConnectionBase;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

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
        Handler<HttpServerRequest> safeHandler = request -> handleSafely(request, handler);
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
                                                        config.limits().headerTimeout(),
                                                        safeHandler,
                                                        boundPort),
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
        int loops = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return start(vertx, loops, config, handler);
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
        HttpServerOptions options =
                new HttpServerOptions()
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
        if (config.certificate() != null && config.key() != null) {
            options.setSsl(true)
                    .setUseAlpn(false)
                    .setKeyCertOptions(
                            new PemKeyCertOptions()
                                    .setCertPath(config.certificate().toString())
                                    .setKeyPath(config.key().toString()));
        }
        return options;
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

    /// The part of the listener that runs on one event loop.
    private static final class Listener extends AbstractVerticle {
        private final HttpServerOptions options;
        private final Duration headerTimeout;
        private final Handler<HttpServerRequest> handler;
        private final AtomicInteger boundPort;

        Listener(
                HttpServerOptions options,
                Duration headerTimeout,
                Handler<HttpServerRequest> handler,
                AtomicInteger boundPort) {
            this.options = options;
            this.headerTimeout = headerTimeout;
            this.handler = handler;
            this.boundPort = boundPort;
        }

        @Override
        public void start(Promise<Void> started) {
            HttpServer server =
                    vertx.createHttpServer(options)
                            .connectionHandler(this::installHeaderTimeout)
                            .invalidRequestHandler(WebServer::onInvalidRequest)
                            .requestHandler(handler);
            server.listen()
                    .onSuccess(listening -> boundPort.set(listening.actualPort()))
                    .<Void>mapEmpty()
                    .onComplete(started);
        }

        private void installHeaderTimeout(HttpConnection connection) {
            RequestHeaderTimeout.install(
                    ((ConnectionBase) connection).channelHandlerContext().pipeline(),
                    headerTimeout);
        }
    }
}
