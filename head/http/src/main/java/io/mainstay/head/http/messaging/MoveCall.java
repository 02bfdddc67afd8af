package io.mainstay.head.http.messaging;

import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.MoveRequest;
import io.mainstay.messaging.client.RequestClient;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Moves the messages of a queue to another one, or returns its dead letters to their origins.
record MoveCall(AdminRequest request, Messaging messaging, VhostView vhost) {
    /// Max messages per move. The client repeats the request to move more.
    private static final int MAX_MOVED = 10_000;

    static void start(AdminRequest request, Messaging messaging, VhostView vhost) {
        if (BoundUserVhostGuard.of(request, messaging)
                .authorize(vhost.name(), Operation.WRITE, "")) {
            request.readBody(
                    MessagingCallSupport.BODY_BYTES, new MoveCall(request, messaging, vhost)::run);
        }
    }

    private void run(JsonRequestBody body) throws BadRequestException {
        boolean toOrigin = body.booleanValue("toOrigin", false);
        String target = body.string("target");
        int limit = body.intValue("limit", 1, MAX_MOVED, MAX_MOVED);
        String id = body.string("id");
        body.rejectUnknownFields();
        if (!toOrigin) {
            target = body.requiredString("target");
        } else if (target != null) {
            throw new BadRequestException(
                    "target", "target cannot be combined with toOrigin", "one of the two");
        }
        if (request.pathParam(0).equals(target)) {
            throw new BadRequestException(
                    "target", "the target is the same as the source queue", "another queue");
        }
        QueueView source = MessagingCallSupport.findNonExclusiveQueue(request, vhost);
        MoveRequest.Destination destination = source == null ? null : findDestination(target);
        if (source == null || destination == null) {
            return;
        }
        String description =
                "moving messages from queue %s to %s"
                        .formatted(source.name(), target == null ? "their origins" : target);
        if (id == null) {
            move(new MoveRequest(source, destination, limit, null), Long.MAX_VALUE, description);
        } else {
            moveOne(source, destination, id, description);
        }
    }

    /// Sends an error and returns `null` if the target is missing or forbidden.
    ///
    /// @param target `null` for the origins of dead letters
    private MoveRequest.@Nullable Destination findDestination(@Nullable String target) {
        if (target == null) {
            return new MoveRequest.ToOrigin(
                    vhost,
                    queue -> VhostPermissionGuard.isAllowedTarget(request, messaging, queue));
        }
        QueueView queue = MessagingCallSupport.findNonExclusiveQueue(request, vhost, target);
        return queue != null
                        && VhostPermissionGuard.authorizeTargets(request, messaging, List.of(queue))
                ? new MoveRequest.ToQueue(queue)
                : null;
    }

    /// Peeks first, so that no message after the selected one is withheld from consumers.
    private void moveOne(
            QueueView source, MoveRequest.Destination destination, String id, String description) {
        MessagingCallSupport.client(request, messaging)
                .peek(
                        source,
                        MessageSearch.MAX_SEARCHED,
                        MessageSearch.MAX_PEEKED_BYTES,
                        messages -> {
                            int index =
                                    messages.stream()
                                            .map(each -> QueuedMessageJson.idOf(source, each))
                                            .toList()
                                            .indexOf(id);
                            if (index < 0) {
                                request.respondError(
                                        404,
                                        "no-message",
                                        "the message is no longer ready in the queue",
                                        "");
                            } else {
                                long sequence = messages.get(index).sequence();
                                move(
                                        new MoveRequest(source, destination, 1, sequence),
                                        index + 1,
                                        description);
                            }
                        },
                        this::respondRejected);
    }

    private void move(MoveRequest move, long maxRead, String description) {
        Consumer<RequestClient.Moved> respond =
                result -> {
                    String stop = result.stopReason();
                    AdminAuditLog.log(
                            request.principal(),
                            description,
                            result.moved()
                                    + " moved"
                                    + (stop.isEmpty() ? "" : ", then stopped: " + stop));
                    request.respond(
                            200,
                            new MovedJson(result.moved(), result.skipped(), result.ready(), stop));
                };
        MessagingCallSupport.client(request, messaging)
                .move(
                        move,
                        maxRead,
                        request.http().response()::closed,
                        respond,
                        this::respondRejected);
    }

    private void respondRejected(Result.Rejected<?> rejected) {
        MessagingCallSupport.respondRejected(request, rejected.reason(), rejected.message());
    }
}
