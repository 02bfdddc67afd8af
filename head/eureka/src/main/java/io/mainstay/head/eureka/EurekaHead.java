package io.mainstay.head.eureka;

import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.web.Answers;
import io.mainstay.head.web.AuthGate;
import io.mainstay.head.web.WebServer;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads.Handle;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import java.time.Duration;
import java.util.List;

/// The Eureka protocol on one port: `/eureka` and `/eureka/v2` with the same answers, for the namespace `default`;
/// `/ns/{namespace}` before them for another one.
///
/// It keeps no state but encoded bytes that it can make again; what it tells is the registry's view. Stop it before the registry.
public final class EurekaHead implements Head {

    private static final Duration SWEEP = Duration.ofSeconds(15);

    private final WebServer server;
    private final Endpoint endpoint;
    private final Handle sweep;

    private EurekaHead(WebServer server, Endpoint endpoint, Handle sweep) {
        this.server = server;
        this.endpoint = endpoint;
        this.sweep = sweep;
    }

    /// Listens; returns when clients are served.
    ///
    /// @param peers the registry, and the Eureka servers that are told of its changes; they stay the caller's
    /// @param vertx event loops of the node, from [io.mainstay.head.web.EventLoops]; they stay the caller's
    public static EurekaHead start(
            EurekaHeadConfig config,
            EurekaPeers peers,
            Authenticator authenticator,
            Platform platform,
            Vertx vertx)
            throws PortUnavailableException {
        NamespaceCaches caches = new NamespaceCaches(platform.clock());
        EurekaReads reads = new EurekaReads(vertx, peers.outward(), platform.clock(), caches);
        EurekaChanges changes = new EurekaChanges(peers);
        EurekaCalls calls =
                new EurekaCalls(
                        config,
                        peers.inward(),
                        new AuthGate(authenticator, EurekaHead::challenge),
                        reads,
                        changes);
        WebServer server = WebServer.start(vertx, config.web(), calls);
        Handle sweep = platform.threads().every("eureka-forms", SWEEP, caches::dropUnread);
        return new EurekaHead(server, config.web().endpoint(server.port()), sweep);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    /// Without a word: clients log what they cannot read instead of the status.
    private static void challenge(HttpServerRequest request, int status, String sentence) {
        if (status == 401) {
            request.response().putHeader("WWW-Authenticate", AuthGate.challenge("eureka"));
        }
        Answers.refuse(request, status, "");
    }

    /// The port that is listened on.
    public int port() {
        return server.port();
    }

    /// Takes no more requests. Idempotent; not on an event loop.
    @Override
    public void close() {
        sweep.close();
        server.close();
    }
}
