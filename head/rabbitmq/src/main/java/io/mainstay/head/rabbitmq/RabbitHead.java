package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.head.web.WebServer;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;
import io.vertx.core.Vertx;

import java.util.List;
import java.util.function.Supplier;

/// Serves RabbitMQ's management API under `/api` and RabbitMQ-compatible metrics under `/metrics`.
/// `/` redirects to the console.
public final class RabbitHead implements Head {

    private final WebServer server;
    private final Endpoint endpoint;

    private RabbitHead(WebServer server, Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
    }

    /// Starts the listener and returns once it accepts clients.
    ///
    /// @param totals sampled by the node every five seconds to compute rates
    /// @param authenticator verifies users; while none exist, guest may log in from localhost
    /// @param adminUrl supplies the console URL on every use
    /// @param vertx the node's event loops, which remain owned by the caller
    public static RabbitHead start(
            RabbitHeadConfig config,
            Messaging messaging,
            MessagingTotals totals,
            AccessControl access,
            Authenticator authenticator,
            Supplier<String> adminUrl,
            Clock clock,
            Vertx vertx)
            throws PortUnavailableException {
        ManagementServices services =
                new ManagementServices(
                        config,
                        messaging,
                        access,
                        adminUrl,
                        clock,
                        totals,
                        new CounterRateTracker(clock),
                        RabbitMetrics.of(config, messaging, totals, clock));
        RabbitCalls calls = new RabbitCalls(services, authenticator);
        WebServer server = WebServer.start(vertx, 1, config.web(), calls);
        return new RabbitHead(server, config.web().endpoint(server.port()));
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    /// The bound port.
    public int port() {
        return server.port();
    }

    /// Stops accepting requests. Idempotent; must not be called on an event loop.
    @Override
    public void close() {
        server.close();
    }
}
