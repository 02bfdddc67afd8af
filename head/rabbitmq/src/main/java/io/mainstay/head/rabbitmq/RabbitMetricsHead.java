package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import java.util.List;

/// Serves `/metrics` and its subpaths on RabbitMQ's Prometheus port, 15692. Once users exist, it
/// requires the credentials of a user with read access, like every other port.
public final class RabbitMetricsHead implements Head {

    private final WebServer server;
    private final Endpoint endpoint;

    private RabbitMetricsHead(WebServer server, Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
    }

    /// Starts the listener and returns once it accepts scrapes.
    ///
    /// @param web the listen address; `web.head()` is `rabbitmq-metrics`
    /// @param config the node details that the metrics report
    public static RabbitMetricsHead start(
            WebServerConfig web,
            RabbitHeadConfig config,
            Messaging messaging,
            MessagingTotals totals,
            Clock clock,
            Authenticator authenticator,
            Vertx vertx)
            throws PortUnavailableException {
        RabbitMetrics metrics = RabbitMetrics.of(config, messaging, totals, clock);
        HttpAuthGate gate = new HttpAuthGate(authenticator, "RabbitMQ metrics");
        HostHeaderCheck hosts = HostHeaderCheck.of(web.host(), config.loopback());
        Handler<HttpServerRequest> handler =
                request -> {
                    if (!hosts.isAllowed(request)) {
                        HttpResponses.reject(
                                request, 403, "Allowed hosts: " + hosts.describeAllowedHosts());
                    } else {
                        gate.authenticate(
                                request,
                                principal -> {
                                    if (Authorizer.authorize(
                                                    principal, Action.MONITOR, Resource.CLUSTER)
                                            .isAllowed()) {
                                        respond(request, metrics, principal);
                                    } else {
                                        HttpResponses.reject(
                                                request,
                                                403,
                                                "Reading metrics requires the role ADMIN, OPERATOR, VIEWER or MONITOR.");
                                    }
                                });
                    }
                };
        WebServer server = WebServer.start(vertx, 1, web, handler);
        return new RabbitMetricsHead(server, web.endpoint(server.port()));
    }

    private static void respond(
            HttpServerRequest request, RabbitMetrics metrics, Principal principal) {
        boolean read = request.method() == HttpMethod.GET || request.method() == HttpMethod.HEAD;
        if (!read) {
            HttpResponses.reject(request, 405, "Only GET is allowed.");
            return;
        }
        if (principal.isBound() && !RabbitMetrics.PATH.equals(request.path())) {
            HttpResponses.reject(
                    request,
                    403,
                    "A user that is bound to namespaces can read only the totals at /metrics.");
            return;
        }
        String text = metrics.render(String.valueOf(request.path()), request.params());
        if (text == null) {
            HttpResponses.reject(
                    request,
                    404,
                    "Unknown path. Use /metrics, /metrics/per-object or /metrics/detailed.");
        } else {
            request.response().putHeader("Content-Type", RabbitMetrics.CONTENT_TYPE).end(text);
        }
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
