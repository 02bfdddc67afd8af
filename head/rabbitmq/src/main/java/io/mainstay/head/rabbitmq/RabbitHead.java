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

/// RabbitMQ's management API below `/api`; `/metrics` with RabbitMQ's names; `/` leads to the console.
public final class RabbitHead implements Head {

    private final WebServer server;
    private final Endpoint endpoint;

    private RabbitHead(WebServer server, Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
    }

    /// Listens; returns when clients are served.
    ///
    /// @param totals asked every five seconds by the node, so that rates are there
    /// @param authenticator who the users are; while there are none, guest is let in from this machine
    /// @param adminUrl where the console is, asked for each time
    /// @param vertx event loops of the node; they stay the caller's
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

    /// The port that is listened on.
    public int port() {
        return server.port();
    }

    /// Takes no more requests. Idempotent; not on an event loop.
    @Override
    public void close() {
        server.close();
    }
}
