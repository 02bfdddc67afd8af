package io.mainstay.head.http.messaging;

import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.ScheduledMessages;
import io.mainstay.messaging.api.VhostView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// `/api/v1/messaging/jms/scheduled`: lists, shows and deletes scheduled messages.
record ScheduledMessageCalls(Supplier<ScheduledMessages> scheduled) {
    private static final String PATH = "/api/v1/messaging/jms/scheduled";

    record ScheduledMessagesJson(List<ScheduledMessageJson> items, @Nullable String cursor) {}

    List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.vhostRoute(
                        HttpMethod.GET,
                        PATH,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ScheduledMessagesJson.class),
                        this::list),
                support.vhostRoute(
                        HttpMethod.GET,
                        PATH + "/{id}",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ScheduledMessageJson.class),
                        this::show),
                support.vhostRoute(
                        HttpMethod.DELETE,
                        PATH + "/{id}",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        this::delete));
    }

    /// Returns null for the scheduler before its first message.
    private static @Nullable QueueView delayQueue(AdminRequest request, VhostView vhost)
            throws BadRequestException {
        String name = request.query("exchange", ScheduledDelivery.EXCHANGE);
        ExchangeView exchange = vhost.exchange(name);
        QueueView queue = exchange == null ? null : exchange.delayQueue();
        if (queue == null && !name.equals(ScheduledDelivery.EXCHANGE)) {
            throw new BadRequestException(
                    "exchange",
                    "exchange has an invalid value: '" + name + "'",
                    "an existing exchange of the type x-delayed-message");
        }
        return queue;
    }

    private void list(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        if (!VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
            return;
        }
        CursorQuery page = CursorQuery.of(request);
        ScheduledMessages.Id from =
                page.cursor().isEmpty()
                        ? ScheduledMessages.Id.FIRST
                        : ScheduledMessageJson.parseId("cursor", page.cursor());
        Consumer<List<ScheduledMessages.Summary>> respond =
                read ->
                        request.respond(
                                200,
                                new ScheduledMessagesJson(
                                        page.items(read, ScheduledMessageJson::of),
                                        page.nextCursor(read, ScheduledMessageJson::idOf)));
        QueueView queue = delayQueue(request, vhost);
        if (queue == null) {
            respond.accept(List.of());
        } else {
            scheduled
                    .get()
                    .list(
                            queue,
                            from,
                            page.readLimit(),
                            request.onLoop(result -> request.respondTo(result, respond)));
        }
    }

    private void show(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        if (!VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
            return;
        }
        ScheduledMessages.Id id = ScheduledMessageJson.parseId("id", request.pathParam(0));
        QueueView queue = delayQueue(request, vhost);
        Consumer<ScheduledMessages.Summary> respond =
                message -> request.respond(200, ScheduledMessageJson.of(message));
        if (queue == null) {
            request.respondError(
                    404, Result.Kind.NOT_FOUND.name(), "the scheduled message was not found", "");
        } else {
            scheduled
                    .get()
                    .read(queue, id, request.onLoop(result -> request.respondTo(result, respond)));
        }
    }

    private void delete(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        if (!VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
            return;
        }
        ScheduledMessages.Id id = ScheduledMessageJson.parseId("id", request.pathParam(0));
        QueueView queue = delayQueue(request, vhost);
        Consumer<Result<Boolean>> respond =
                MessagingCallSupport.respondToDeletion(
                        request, "scheduled message " + request.pathParam(0));
        if (queue == null) {
            respond.accept(new Result.Applied<>(false));
        } else {
            scheduled
                    .get()
                    .delete(
                            queue,
                            id,
                            result ->
                                    respond.accept(
                                            result.flatMap(ScheduledMessageCalls::toResult)));
        }
    }

    private static Result<Boolean> toResult(ScheduledMessages.Deletion deletion) {
        return switch (deletion) {
            case DELETED -> new Result.Applied<>(true);
            case NOT_FOUND -> new Result.Applied<>(false);
            case IN_FLIGHT ->
                    new Result.Rejected<>(
                            Result.Kind.CONFLICT,
                            "the message is already being delivered or deleted");
        };
    }
}
