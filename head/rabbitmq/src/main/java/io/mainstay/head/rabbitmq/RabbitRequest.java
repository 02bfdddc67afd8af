package io.mainstay.head.rabbitmq;

import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.api.VirtualTopics;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// A management API request that has been routed and authorized. Confined to the connection's event
/// loop.
///
/// @param pathParams the decoded values of the route's `{name}` segments
record RabbitRequest(
        HttpServerRequest http,
        ManagementUser caller,
        ManagementServices services,
        Map<String, String> pathParams) {

    /// A processing step that may reject the request.
    interface Step<T> {
        void accept(T value) throws ManagementApiException;
    }

    String pathParam(String paramName) {
        String name = pathParams.get(paramName);
        if (name == null) {
            throw new IllegalStateException("Route has no path parameter " + paramName);
        }
        return name;
    }

    TopologyView view() {
        return services.view();
    }

    /// Returns the virtual host named in the path.
    VhostView vhost() throws ManagementApiException {
        return vhost(pathParam(ManagementRoute.VHOST));
    }

    VhostView vhost(String name) throws ManagementApiException {
        VhostView vhost = view().vhost(name);
        if (vhost == null) {
            throw ManagementApiException.notFound();
        }
        return vhost;
    }

    /// Returns the virtual hosts that the caller may see.
    List<VhostView> visibleVhosts() {
        TopologyView view = view();
        return view.vhosts().stream()
                .filter(vhost -> caller.canViewVhost(view, vhost.name()))
                .toList();
    }

    /// Returns the virtual host named in the path, or all visible ones if the path names none.
    List<VhostView> requestedVhosts() throws ManagementApiException {
        return pathParams.containsKey(ManagementRoute.VHOST) ? List.of(vhost()) : visibleVhosts();
    }

    /// Returns a decoded query parameter, or `null` if it is absent.
    @Nullable String query(String name) throws ManagementApiException {
        try {
            return http.getParam(name);
        } catch (IllegalArgumentException e) {
            throw ManagementApiException.badRequest(
                    "The query string is not validly percent-encoded");
        }
    }

    boolean flag(String name) throws ManagementApiException {
        return "true".equals(query(name));
    }

    void checkPermission(Operation operation, String resource) throws ManagementApiException {
        caller.checkPermission(view(), pathParam(ManagementRoute.VHOST), operation, resource);
    }

    void respond(int status, Object value) {
        RabbitJsonResponses.send(http, status, value);
    }

    /// Responds with a list, after applying the standard list parameters.
    void respondList(List<Map<String, @Nullable Object>> items) throws ManagementApiException {
        respond(200, RabbitListQuery.apply(items, this::query));
    }

    /// Responds with one item, filtered by the `columns` parameter.
    void respondItem(Map<String, @Nullable Object> item) throws ManagementApiException {
        respond(200, RabbitListQuery.selectColumns(List.of(item), this::query).getFirst());
    }

    void respondEmpty(int status) {
        if (!http.response().ended() && !http.response().closed()) {
            http.response()
                    .setStatusCode(status)
                    .putHeader("Content-Security-Policy", "default-src 'none'")
                    .end();
        }
    }

    void respondError(ManagementApiException rejected) {
        RabbitJsonResponses.sendError(http, rejected.status(), rejected.error(), rejected.reason());
    }

    void readBody(int maxBytes, Step<RabbitJsonBody> then) {
        RequestBodyReader.read(
                http, maxBytes, bytes -> run(() -> then.accept(RabbitJsonBody.parse(bytes))));
    }

    /// Returns the executor for this request's queue sessions.
    Executor loop() {
        Context loop = Vertx.currentContext();
        return task -> loop.runOnContext(ignored -> task.run());
    }

    /// Returns a consumer that any thread may call. It handles the value on this request's event
    /// loop.
    <T> Consumer<T> onLoop(Step<T> then) {
        Executor loop = loop();
        return value -> loop.execute(() -> run(() -> then.accept(value)));
    }

    private interface Action {
        void run() throws ManagementApiException;
    }

    private void run(Action action) {
        try {
            action.run();
        } catch (ManagementApiException rejected) {
            respondError(rejected);
        } catch (RuntimeException e) {
            RabbitCalls.sendInternalError(http, e);
        }
    }

    /// Wraps a step as a session callback that turns exceptions into error responses.
    <T> Consumer<T> guarded(Step<T> then) {
        return value -> run(() -> then.accept(value));
    }

    /// Applies a topology change. Runs `then` on success, and responds with an error otherwise.
    void changeTopology(TopologyChange change, Step<TopologyUpdate> then)
            throws ManagementApiException {
        caller().checkTopicRoutes(services.messaging().topology().view(), change);
        await(
                VirtualTopics.change(
                        services.messaging().topology(),
                        change,
                        bind -> ManagementPermissionChecks.mayBind(this, bind)),
                outcome -> then.accept(RabbitErrorMapper.requireDone(outcome)));
    }

    <T> void await(CompletableFuture<T> future, Step<T> then) {
        Executor loop = loop();
        future.whenComplete(
                (value, error) ->
                        loop.execute(
                                () -> {
                                    if (error != null) {
                                        RabbitCalls.sendInternalError(http, error);
                                    } else {
                                        run(() -> then.accept(value));
                                    }
                                }));
    }
}
