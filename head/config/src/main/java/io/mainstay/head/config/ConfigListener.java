package io.mainstay.head.config;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.configuration.api.Documents;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The port of one read-only configuration protocol. Documents are parsed on its worker threads,
/// because a large one would stall the event loop.
public final class ConfigListener implements Head {
    private static final int WORKERS = 2;
    private static final int MAX_PENDING_RESPONSES = 2_000;

    private final Documents documents;
    private final Authenticator authenticator;
    private final HostHeaderCheck hosts;
    private final Map<String, Consumer<ConfigCall>> postHandlers;
    private final WorkerExecutor workers;
    private final AtomicInteger pending = new AtomicInteger();
    private final WebServer server;
    private final Endpoint endpoint;
    private final Queue<Runnable> stops = new ConcurrentLinkedQueue<>();

    /// @param handler runs on the event loop, before the client is authenticated
    /// @param postHandlers the same for POST requests, by path
    public ConfigListener(
            HeadContext context,
            HeadPort port,
            ClientProtocol protocol,
            Consumer<ConfigCall> handler,
            Map<String, Consumer<ConfigCall>> postHandlers)
            throws PortUnavailableException {
        this.postHandlers = postHandlers;
        Vertx vertx =
                context.services()
                        .get(FeatureEventLoops.class)
                        .of(FeatureEventLoops.Feature.CONFIG);
        WebServerConfig web = WebServerConfig.of(context, port);
        documents = context.services().get(Documents.class);
        authenticator = context.authenticator(protocol);
        hosts = HostHeaderCheck.of(context.host(), context.loopback());
        workers = vertx.createSharedWorkerExecutor("config-render", WORKERS);
        context.resources().accept(workers::close);
        server = WebServer.start(vertx, web, request -> onRequest(request, handler));
        endpoint = web.endpoint(server.port());
    }

    private void onRequest(HttpServerRequest request, Consumer<ConfigCall> handler) {
        ConfigCall call = new ConfigCall(request, documents, authenticator, this);
        if (!authenticator.isRequired() && !hosts.isAllowed(request)) {
            call.fail(403, "Invalid Host header; allowed: " + hosts.describeAllowedHosts());
        } else if (request.method().equals(HttpMethod.POST)
                && postHandlers.get(String.valueOf(request.path()))
                        instanceof Consumer<ConfigCall> post) {
            call.run(() -> post.accept(call));
        } else if (!request.method().equals(HttpMethod.GET)
                && !request.method().equals(HttpMethod.HEAD)) {
            request.response().putHeader("Allow", "GET, HEAD");
            call.fail(405, "This port is read-only; publish with 'mainstay document'");
        } else {
            call.run(() -> handler.accept(call));
        }
    }

    Future<ConfigResponse> render(Callable<ConfigResponse> task) {
        if (pending.incrementAndGet() > MAX_PENDING_RESPONSES) {
            pending.decrementAndGet();
            throw new ConfigRequestException(503, "Too many pending requests; retry in a second");
        }
        return workers.executeBlocking(task, false).andThen(_ -> pending.decrementAndGet());
    }

    /// Adds a step that runs before the port closes.
    public void onClose(Runnable stop) {
        stops.add(stop);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    @Override
    public void close() {
        for (Runnable stop = stops.poll(); stop != null; stop = stops.poll()) {
            stop.run();
        }
        server.close();
    }
}
