package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.PublishId;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Publishes (`publish`), peeks at or dequeues (`queues/{queue}/messages`) and moves
/// (`queues/{queue}/move`) messages through the admin API. Message bodies are application data, so
/// an OPERATOR can read them but a VIEWER cannot.
final class MessageCalls {

    /// Fits a 1 MiB message in base64, plus the surrounding JSON.
    private static final int MAX_PUBLISH_REQUEST_BYTES = 2 << 20;

    private static final int MAX_BODY_BYTES = 1 << 20;
    private static final int MAX_SHORT_STRING_BYTES = 255;
    private static final int MAX_PEEKED = 100;

    private MessageCalls() {}

    /// @param alarm returns why a virtual host's publishers are blocked; empty if they are not
    static List<AdminRoute> routes(MessagingCallSupport support, UnaryOperator<String> alarm) {
        String messages = "/api/v1/messaging/queues/{queue}/messages";
        String publish = "/api/v1/messaging/publish";
        return List.of(
                support.vhostRoute(
                        HttpMethod.POST,
                        publish,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(PublishedJson.class),
                        unlessBlocked(alarm, MessageCalls::publish)),
                support.vhostRoute(
                        HttpMethod.POST,
                        publish + "/batch",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(PublishedBatchJson.class),
                        unlessBlocked(alarm, BatchPublisher::start)),
                support.vhostRoute(
                        HttpMethod.GET,
                        messages,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(MessagesJson.class),
                        ifReadable(MessageCalls::peek)),
                support.vhostRoute(
                        HttpMethod.DELETE,
                        messages,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(MessagesJson.class),
                        ifReadable(MessageCalls::dequeue)),
                support.vhostRoute(
                        HttpMethod.POST,
                        "/api/v1/messaging/queues/{queue}/move",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(MovedJson.class),
                        ifReadable(MoveCall::start)));
    }

    private static MessagingCallSupport.VhostHandler ifReadable(
            MessagingCallSupport.VhostHandler read) {
        return (request, messaging, vhost) -> {
            if (VhostPermissionGuard.authorizeRead(request, messaging, vhost)) {
                read.run(request, messaging, vhost);
            }
        };
    }

    static MessagingCallSupport.VhostHandler unlessBlocked(
            UnaryOperator<String> alarm, MessagingCallSupport.VhostHandler publish) {
        return (request, messaging, vhost) -> {
            String reason = alarm.apply(vhost.name());
            if (reason.isEmpty()) {
                publish.run(request, messaging, vhost);
            } else {
                request.respondError(
                        503,
                        "BLOCKED",
                        "publishers are blocked: " + reason,
                        "a retry after the alarm has cleared");
            }
        };
    }

    /// Removes nothing, so it also works on exclusive queues.
    private static void peek(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        int count = request.query("count", 1, MAX_PEEKED);
        int bodyBytes = request.query("bodyBytes", MAX_BODY_BYTES, MessageSearch.MAX_PEEKED_BYTES);
        MessageSearch search = MessageSearch.of(request);
        QueueView queue = MessagingCallSupport.findQueue(request, vhost);
        if (queue != null) {
            AdminAuditLog.log(request.principal(), "peek at queue " + queue.name(), "started");
            MessagingCallSupport.client(request, messaging)
                    .peek(
                            queue,
                            search.matchesAll() ? count : MessageSearch.MAX_SEARCHED,
                            MessageSearch.MAX_PEEKED_BYTES,
                            messages -> {
                                request.respond(
                                        200, search.search(queue, messages, count, bodyBytes));
                            },
                            rejected -> {
                                MessagingCallSupport.respondRejected(
                                        request, rejected.reason(), rejected.message());
                            });
        }
    }

    private static void dequeue(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        int count = request.query("count", 1, MessageDequeuer.MAX_COUNT);
        QueueView queue = MessagingCallSupport.findNonExclusiveQueue(request, vhost);
        if (queue != null) {
            MessageDequeuer.start(
                    request, MessagingCallSupport.client(request, messaging), queue, count);
        }
    }

    private static void publish(AdminRequest request, Messaging messaging, VhostView vhost) {
        request.readBody(
                MAX_PUBLISH_REQUEST_BYTES,
                body -> {
                    String name = body.string("exchange", "");
                    if (!BoundUserVhostGuard.of(request, messaging)
                            .authorize(vhost.name(), Operation.WRITE, name)) {
                        return;
                    }
                    ExchangeView exchange = vhost.exchange(name);
                    if (exchange == null || exchange.internal()) {
                        request.respondError(
                                404,
                                "no-exchange",
                                "exchange '%s' not found in virtual host '%s', or it is internal"
                                        .formatted(name, vhost.name()),
                                "");
                        return;
                    }
                    ComposedMessage message =
                            parseMessage(exchange, body, request.principal().name());
                    if (!BoundUserVhostGuard.of(request, messaging)
                            .authorizePublish(vhost.name(), exchange, message.routingKey())) {
                        return;
                    }
                    Set<QueueView> targets = new LinkedHashSet<>();
                    vhost.route(exchange, message.routingKey(), message, targets);
                    if (targets.isEmpty()) {
                        request.respond(200, new PublishedJson(0));
                    } else if (VhostPermissionGuard.authorizeTargets(request, messaging, targets)) {
                        send(request, messaging, message, new ArrayList<>(targets));
                    }
                });
    }

    private static void send(
            AdminRequest request,
            Messaging messaging,
            ComposedMessage message,
            List<QueueView> targets) {
        MessagingCallSupport.client(request, messaging)
                .publish(
                        message,
                        targets,
                        outcome -> {
                            switch (outcome) {
                                case CONFIRMED ->
                                        request.respond(
                                                200,
                                                new PublishedJson(TailQueues.countRoutes(targets)));
                                case REJECTED ->
                                        request.respondError(
                                                409,
                                                "REJECTED",
                                                "a target queue is full and rejected the message",
                                                "");
                                case FAILED ->
                                        request.respondError(
                                                503,
                                                "UNKNOWN",
                                                "the outcome is unknown: the message may have been stored",
                                                "a retry of the same request, which may publish a duplicate");
                            }
                        });
    }

    static ComposedMessage parseMessage(ExchangeView exchange, JsonRequestBody body, String user)
            throws BadRequestException {
        String key = checkShortString("routingKey", body.string("routingKey", ""));
        byte[] payload = decodePayload(body.string("payload", ""), body.string("encoding", "text"));
        MessageProperties properties = MessageProperties.NONE;
        for (Property property :
                List.of(
                        Property.CONTENT_TYPE,
                        Property.CORRELATION_ID,
                        Property.REPLY_TO,
                        Property.MESSAGE_ID,
                        Property.TYPE)) {
            String field = toCamelCase(property.apiName());
            String value = body.string(field);
            if (value != null) {
                properties = properties.withText(property, checkShortString(field, value));
            }
        }
        FieldTable headers = AdminFieldTableJson.fromJson(body.object("headers"));
        PublishId id = parsePublishId(headers, user);
        if (!headers.isEmpty()) {
            properties =
                    properties.withHeaders(id == null ? headers : PublishId.stripHeaders(headers));
        }
        int priority = body.intValue("priority", 0, 255, 0);
        if (priority > 0) {
            properties = properties.withPriority(priority);
        }
        int ttlMs = body.intValue("ttlMs", 0, Integer.MAX_VALUE, -1);
        if (ttlMs >= 0) {
            properties = properties.withText(Property.EXPIRATION, Integer.toString(ttlMs));
        }
        properties = properties.withDeliveryMode(body.booleanValue("persistent", true) ? 2 : 1);
        body.rejectUnknownFields();
        int bytes = properties.bytes().remaining();
        if (bytes > ComposedMessage.MAX_PROPERTIES_BYTES) {
            throw new BadRequestException(
                    "headers",
                    "headers and other properties are too large: " + bytes + " bytes",
                    "up to " + ComposedMessage.MAX_PROPERTIES_BYTES);
        }
        return new ComposedMessage(exchange.name(), key, properties, payload, ttlMs, id);
    }

    private static @Nullable PublishId parsePublishId(FieldTable headers, String user)
            throws BadRequestException {
        try {
            return PublishId.of(headers, user);
        } catch (FieldTableException invalid) {
            throw new BadRequestException(
                    "headers",
                    String.valueOf(invalid.getMessage()),
                    PublishId.PUBLISHER_HEADER
                            + " (string) and "
                            + PublishId.SEQUENCE_HEADER
                            + " (0 or more)");
        }
    }

    private static String checkShortString(String name, String text) throws BadRequestException {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_SHORT_STRING_BYTES) {
            throw new BadRequestException(
                    name, name + " is too long", MAX_SHORT_STRING_BYTES + " bytes");
        }
        return text;
    }

    private static byte[] decodePayload(String payload, String encoding)
            throws BadRequestException {
        byte[] bytes;
        switch (encoding) {
            case "text" -> bytes = payload.getBytes(StandardCharsets.UTF_8);
            case "base64" -> {
                try {
                    bytes = Base64.getDecoder().decode(payload);
                } catch (IllegalArgumentException notBase64) {
                    throw new BadRequestException(
                            "payload", "payload is not valid base64", "base64");
                }
            }
            default ->
                    throw new BadRequestException(
                            "encoding",
                            "encoding has an invalid value: '" + encoding + "'",
                            "text, base64");
        }
        if (bytes.length > MAX_BODY_BYTES) {
            throw new BadRequestException(
                    "payload",
                    "payload is too large: " + bytes.length + " bytes",
                    "up to " + MAX_BODY_BYTES + "; use AMQP for larger messages");
        }
        return bytes;
    }

    /// Converts a property name to its JSON field name: `content_type` becomes `contentType`.
    private static String toCamelCase(String name) {
        StringBuilder camel = new StringBuilder();
        boolean upper = false;
        for (char c : name.toCharArray()) {
            if (c == '_') {
                upper = true;
            } else {
                camel.append(upper ? Character.toUpperCase(c) : c);
                upper = false;
            }
        }
        return camel.toString();
    }
}
