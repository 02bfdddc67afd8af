package io.mainstay.head.http;

import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.vertx.core.Vertx;

import java.util.List;

/// The HTTP listener for operators and their tools: the admin API under `/api/v1`, health checks,
/// metrics and the console.
public final class HttpHead implements Head {

    private final WebServer server;
    private final Endpoint endpoint;

    private HttpHead(WebServer server, Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
    }

    /// Starts the listener and returns once it accepts clients.
    ///
    /// @param console the files served at `/`
    /// @param vertx the node's event loops; owned by the caller
    public static HttpHead start(
            WebServerConfig web,
            AdminContext context,
            ConsoleFiles console,
            Authenticator authenticator,
            Vertx vertx)
            throws PortUnavailableException {
        AdminCalls calls = new AdminCalls(context, console, authenticator, web);
        WebServer server = WebServer.start(vertx, 1, web, calls);
        return new HttpHead(server, web.endpoint(server.port()));
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    /// Returns the bound port.
    public int port() {
        return server.port();
    }

    /// Stops accepting requests. Idempotent; must not be called on an event loop.
    @Override
    public void close() {
        server.close();
    }
}
