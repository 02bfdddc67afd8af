package io.mainstay.head.eureka;

import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.WebServer;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads.Handle;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import java.time.Duration;
import java.util.List;

/// Serves the Eureka protocol on one port. `/eureka` and `/eureka/v2` are equivalent and use the
/// `default` namespace; the prefix `/ns/{namespace}` selects another.
///
/// Responses come from the registry's view. The only state is a cache of encoded responses, which
/// can be rebuilt. Stop this head before the registry.
public final class EurekaHead implements Head {

    private static final Duration CACHE_SWEEP_INTERVAL = Duration.ofSeconds(15);

    private final WebServer server;
    private final Endpoint endpoint;
    private final Handle cacheSweep;

    private EurekaHead(WebServer server, Endpoint endpoint, Handle cacheSweep) {
        this.server = server;
        this.endpoint = endpoint;
        this.cacheSweep = cacheSweep;
    }

    /// Starts the listener and returns once it accepts clients.
    ///
    /// @param peers provides the registry and replicates its changes to Eureka peers; owned by the
    ///     caller
    /// @param vertx the node's event loops, from [io.mainstay.head.web.HttpEventLoops]; owned by
    ///     the caller
    public static EurekaHead start(
            EurekaHeadConfig config,
            EurekaPeerBridge peers,
            Authenticator authenticator,
            Platform platform,
            Vertx vertx)
            throws PortUnavailableException {
        EurekaCacheManager caches = new EurekaCacheManager(platform.clock(), platform.memory());
        EurekaReadHandler reads = new EurekaReadHandler(vertx, peers.outbound(), platform, caches);
        EurekaWriteHandler writes = new EurekaWriteHandler(peers);
        EurekaCalls calls =
                new EurekaCalls(
                        config,
                        peers.inbound(),
                        new HttpAuthGate(authenticator, EurekaHead::challenge),
                        reads,
                        writes);
        var failover = new EurekaFailoverPrompter(platform.clock(), config.isIsolated());
        WebServer server =
                WebServer.start(
                        vertx,
                        config.web(),
                        request -> {
                            if (failover.fails(request)) {
                                HttpResponses.reject(request, 503, "");
                            } else {
                                calls.handle(request);
                            }
                        });
        Handle cacheSweep =
                platform.threads().every("eureka-caches", CACHE_SWEEP_INTERVAL, caches::evictIdle);
        return new EurekaHead(server, config.web().endpoint(server.port()), cacheSweep);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    /// Sends no body, because clients would log a decoding error instead of the status.
    private static void challenge(HttpServerRequest request, int status, String message) {
        if (status == 401) {
            request.response().putHeader("WWW-Authenticate", HttpAuthGate.challenge("eureka"));
        }
        HttpResponses.reject(request, status, "");
    }

    /// Returns the bound port.
    public int port() {
        return server.port();
    }

    /// Stops accepting requests. Idempotent; must not be called on an event loop.
    @Override
    public void close() {
        cacheSweep.close();
        server.close();
    }
}
