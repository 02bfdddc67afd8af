package io.mainstay.head.http.messaging;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.api.VirtualTopics;
import io.mainstay.messaging.client.RequestClient;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Shared helpers for the messaging routes: checks that messaging is available, resolves the
/// virtual host and queue, and maps outcomes to responses.
///
/// @param messaging `null` if this node serves no messaging
record MessagingCallSupport(@Nullable Messaging messaging) {

    static final int BODY_BYTES = 256 << 10;

    static final AdminPermission MONITOR =
            AdminPermission.global(Action.MONITOR, ResourceType.VHOST);
    static final AdminPermission OPERATE =
            AdminPermission.global(Action.OPERATE, ResourceType.VHOST);

    private static final String DEFAULT_VHOST = "/";
    private static final Pattern ERLANG_BINARY = Pattern.compile("<<\"([^\"]*)\">>");

    /// Handles a request once messaging is known to be available.
    interface MessagingHandler {
        void run(AdminRequest request, Messaging messaging) throws BadRequestException;
    }

    /// Handles a request for the virtual host named in the query.
    interface VhostHandler {
        void run(AdminRequest request, Messaging messaging, VhostView vhost)
                throws BadRequestException;
    }

    AdminRoute route(
            HttpMethod method,
            String path,
            AdminPermission permission,
            ResponseType response,
            MessagingHandler handler) {
        return new AdminRoute(
                method,
                path,
                permission,
                response,
                request -> {
                    if (messaging == null) {
                        request.respondError(
                                503, "messaging", "messaging is not available on this node", "");
                    } else {
                        handler.run(request, messaging);
                    }
                });
    }

    AdminRoute vhostRoute(
            HttpMethod method,
            String path,
            AdminPermission permission,
            ResponseType response,
            VhostHandler handler) {
        return route(
                method,
                path,
                permission,
                response,
                (request, service) -> {
                    String requested = request.queryIgnoringErrors("vhost", DEFAULT_VHOST);
                    if (!BoundUserVhostGuard.of(request, service).authorizeAccess(requested)) {
                        return;
                    }
                    String name = vhostName(request);
                    VhostView vhost = service.topology().view().vhost(name);
                    if (vhost == null) {
                        request.respondError(
                                404, "no-vhost", "virtual host not found: '" + name + "'", "");
                    } else {
                        handler.run(request, service, vhost);
                    }
                });
    }

    /// Runs the handler only if the caller may configure the queue or exchange that the path names.
    static VhostHandler ifConfigurable(VhostHandler handler) {
        return (request, messaging, vhost) -> {
            if (TopologyChangeGuard.of(request, messaging)
                    .authorizeConfigure(vhost.name(), request.pathParam(0))) {
                handler.run(request, messaging, vhost);
            }
        };
    }

    /// Returns a callback for any thread, which audits a deletion and responds to it.
    ///
    /// @param description names the deleted resource
    static Consumer<Result<Boolean>> respondToDeletion(AdminRequest request, String description) {
        Consumer<Result<Boolean>> respond =
                request.audited(
                        "removal of " + description,
                        result ->
                                request.respondTo(
                                        result,
                                        "NOT_FOUND",
                                        _ -> request.respond(200, new ChangedTopologyJson(true))));
        return result ->
                respond.accept(
                        result instanceof Result.Applied(Boolean existed) && !existed
                                ? new Result.Rejected<>(
                                        Result.Kind.NOT_FOUND, description + " not found")
                                : result);
    }

    static String vhostName(AdminRequest request) throws BadRequestException {
        return request.query("vhost", DEFAULT_VHOST);
    }

    /// Returns the queue named in the path. Sends an error and returns `null` if it does not exist
    /// or is exclusive.
    static @Nullable QueueView findNonExclusiveQueue(AdminRequest request, VhostView vhost) {
        return findNonExclusiveQueue(request, vhost, request.pathParam(0));
    }

    static @Nullable QueueView findNonExclusiveQueue(
            AdminRequest request, VhostView vhost, String name) {
        QueueView queue = findQueue(request, vhost, name);
        if (queue != null && queue.isExclusive()) {
            request.respondError(
                    409,
                    "locked",
                    "queue '" + queue.name() + "' is exclusive to another connection",
                    "");
            return null;
        }
        return queue;
    }

    /// Returns the queue named in the path, even if it is exclusive. Sends an error and returns
    /// `null` if it does not exist.
    static @Nullable QueueView findQueue(AdminRequest request, VhostView vhost) {
        return findQueue(request, vhost, request.pathParam(0));
    }

    private static @Nullable QueueView findQueue(
            AdminRequest request, VhostView vhost, String name) {
        QueueView queue = vhost.queue(name);
        if (queue == null) {
            request.respondError(
                    404,
                    "no-queue",
                    "queue '%s' not found in virtual host '%s'".formatted(name, vhost.name()),
                    "");
        }
        return queue;
    }

    static RequestClient client(AdminRequest request, Messaging messaging) {
        Context loop = Vertx.currentContext();
        return new RequestClient(
                messaging,
                task -> loop.runOnContext(ignored -> task.run()),
                "admin API of " + request.principal().displayName());
    }

    static void change(
            AdminRequest request, Messaging messaging, TopologyChange change, String description) {
        change(request, messaging, WriteCondition.ALWAYS, change, description, "");
    }

    /// Like [#change], but responds with 412 unless the request's condition holds.
    static void put(
            AdminRequest request, Messaging messaging, TopologyChange change, String description)
            throws BadRequestException {
        change(request, messaging, request.condition(), change, description, "");
    }

    /// Responds with 404 to the GET of one resource.
    static void respondNotFound(AdminRequest request, String description) {
        request.respondError(404, "NOT_FOUND", description + " not found", "");
    }

    /// Like [#change], but responds with 404 and `notFoundMessage` if there was nothing to remove.
    static void remove(
            AdminRequest request,
            Messaging messaging,
            TopologyChange change,
            String description,
            String notFoundMessage) {
        change(
                request,
                messaging,
                WriteCondition.ALWAYS,
                change,
                "removal of " + description,
                notFoundMessage);
    }

    private static void change(
            AdminRequest request,
            Messaging messaging,
            WriteCondition condition,
            TopologyChange change,
            String description,
            String notFoundMessage) {
        if (!TopologyChangeGuard.of(request, messaging).authorizeChange(change)) {
            return;
        }
        var response =
                request.<Result<TopologyUpdate>>onLoop(
                        outcome -> respond(request, condition, outcome, notFoundMessage));
        var changed =
                condition instanceof WriteCondition.Always
                        ? VirtualTopics.change(
                                messaging.topology(),
                                change,
                                TopologyChangeGuard.of(request, messaging)::mayBind)
                        : messaging.topology().changeIf(condition, change);
        var _ =
                changed.thenAccept(
                        outcome -> {
                            AdminAuditLog.log(
                                    request.principal(), description, auditOutcome(outcome));
                            response.accept(outcome);
                        });
    }

    private static void respond(
            AdminRequest request,
            WriteCondition condition,
            Result<TopologyUpdate> result,
            String notFoundMessage) {
        if (result.equals(TopologyUpdate.CONDITION_FAILED)) {
            request.rejectCondition(condition, "the resource");
        } else if (result instanceof Result.Rejected(var reason, String message)) {
            respondRejected(request, reason, message);
        } else {
            request.respondTo(
                    result,
                    update -> {
                        if (update.changed() || notFoundMessage.isEmpty()) {
                            request.respond(200, new ChangedTopologyJson(update.changed()));
                        } else {
                            request.respondError(404, "NOT_FOUND", notFoundMessage, "");
                        }
                    });
        }
    }

    /// Rewrites Erlang's `<<"text">>` quoting, which some of the RabbitMQ-compatible messages use,
    /// as `'text'`.
    private static String stripErlangQuotes(String message) {
        return ERLANG_BINARY.matcher(message).replaceAll("'$1'");
    }

    private static String auditOutcome(Result<TopologyUpdate> outcome) {
        return switch (outcome) {
            case Result.Applied(TopologyUpdate done) -> done.changed() ? "done" : "nothing to do";
            case Result.Rejected(var reason, String message) -> "rejected: " + message;
            case Result.Unknown(String message) -> "unknown: " + message;
        };
    }

    /// Returns whether the user exists, or is `guest` on a node without users. Otherwise responds
    /// with 404.
    static boolean requireUser(AdminRequest request, AccessControl access, String user) {
        boolean guest = !access.isAuthRequired() && user.equals(AccessLimits.GUEST);
        if (guest || access.user(user).isPresent()) {
            return true;
        }
        request.respondError(404, "no-user", "user not found: " + user, "");
        return false;
    }

    static void respondRejected(AdminRequest request, Result.Reason reason, String message) {
        int status =
                reason == MessagingError.ACCESS_REFUSED
                        ? 403
                        : AdminRequest.statusOf(reason.kind());
        request.respondError(status, reason.code(), stripErlangQuotes(message), "");
    }
}
