package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView.Operation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Defines the routes that publish to an exchange and get messages from a queue.
final class RabbitMessageCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final int MAX_COUNT = 10_000;

    private RabbitMessageCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.post(
                        "/api/exchanges/{vhost}/{exchange}/publish",
                        RequiredUserTag.MANAGEMENT,
                        PublishMessageCall::publish),
                ManagementRoute.post(
                        "/api/queues/{vhost}/{queue}/get",
                        RequiredUserTag.MANAGEMENT,
                        RabbitMessageCalls::get));
    }

    private static void get(RabbitRequest request) throws ManagementApiException {
        if (request.vhost().queue(request.pathParam("queue")) == null) {
            throw ManagementApiException.notFound(
                    "NOT_FOUND - no queue '%s' in vhost '%s'"
                            .formatted(
                                    request.pathParam("queue"),
                                    request.pathParam(ManagementRoute.VHOST)));
        }
        request.checkPermission(Operation.READ, request.pathParam("queue"));
        request.readBody(
                BODY_BYTES,
                body -> {
                    QueueView queue =
                            RabbitQueueCalls.requireNotExclusive(
                                    RabbitQueueCalls.requireQueue(request));
                    String encoding = body.requiredString("encoding");
                    if (!encoding.equals("auto") && !encoding.equals("base64")) {
                        throw ManagementApiException.badRequest(
                                "encoding is '%s', allowed: auto, base64".formatted(encoding));
                    }
                    if (body.node("count") == null) {
                        throw ManagementApiException.badRequest("key_missing: count");
                    }
                    GetMessagesCall.start(
                            request,
                            queue,
                            new GetMessagesCall.Options(
                                    (int) body.number("count", 0, MAX_COUNT, 1),
                                    parseAckMode(body),
                                    encoding.equals("base64"),
                                    (int) body.number("truncate", 0, Integer.MAX_VALUE, -1)));
                });
    }

    /// Also accepts `requeue`, the field used before RabbitMQ 3.7.
    private static GetMessagesCall.AckMode parseAckMode(RabbitJsonBody body)
            throws ManagementApiException {
        if (body.node("ackmode") == null && body.node("requeue") != null) {
            return body.bool("requeue", true)
                    ? GetMessagesCall.AckMode.ACK_REQUEUE_TRUE
                    : GetMessagesCall.AckMode.ACK_REQUEUE_FALSE;
        }
        String modeName = body.requiredString("ackmode");
        for (GetMessagesCall.AckMode mode : GetMessagesCall.AckMode.values()) {
            if (RabbitJsonViews.lowerCaseName(mode).equals(modeName)) {
                return mode;
            }
        }
        throw ManagementApiException.badRequest(
                "ackmode is '%s', allowed: %s"
                        .formatted(
                                modeName,
                                Arrays.stream(GetMessagesCall.AckMode.values())
                                        .map(mode -> mode.name().toLowerCase(Locale.ROOT))
                                        .collect(Collectors.joining(", "))));
    }
}
