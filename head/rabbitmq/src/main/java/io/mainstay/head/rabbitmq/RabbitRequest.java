package io.mainstay.head.rabbitmq;

import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// A call that was found and is allowed. On the connection's event loop only.
///
/// @param pathParams what stands in the path where the route has names in braces, decoded
record RabbitRequest(
        HttpServerRequest http, ManagementUser caller, ManagementServices services, Map<String, String> pathParams) {

    /// Something that may end in a refusal.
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

    /// The virtual host that the path names.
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

    /// Those that the caller sees.
    List<VhostView> visibleVhosts() {
        TopologyView view = view();
        return view.vhosts().stream().filter(vhost -> caller.canViewVhost(view, vhost.name())).toList();
    }

    /// All of them, or the one that the path names.
    List<VhostView> requestedVhosts() throws ManagementApiException {
        return pathParams.containsKey(ManagementRoute.VHOST) ? List.of(vhost()) : visibleVhosts();
    }

    /// A parameter of the query, decoded; `null` if it is absent.
    @Nullable String query(String name) throws ManagementApiException {
        try {
            return http.getParam(name);
        } catch (IllegalArgumentException e) {
            throw ManagementApiException.badRequest("The query string is not validly percent-encoded");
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

    /// A list, with the parameters that lists take.
    void respondList(List<Map<String, @Nullable Object>> items) throws ManagementApiException {
        respond(200, RabbitListQuery.apply(items, this::query));
    }

    /// One item, of which `columns` may take a part.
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
        RequestBodyReader.read(http, maxBytes, bytes -> run(() -> then.accept(RabbitJsonBody.parse(bytes))));
    }

    /// Where sessions of this request live.
    Executor loop() {
        Context loop = Vertx.currentContext();
        return task -> loop.runOnContext(ignored -> task.run());
    }

    /// A consumer that any thread may call; what it is given is handled on this request's event loop.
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

    /// Runs what does not throw but for refusals, for callbacks of sessions.
    <T> Consumer<T> guarded(Step<T> then) {
        return value -> run(() -> then.accept(value));
    }

    /// Changes the topology; `then` runs if it is done, and a refusal is answered.
    void changeTopology(TopologyChange change, Step<TopologyOutcome.Done> then) {
        await(
                services.messaging().topology().change(change),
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
