package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Handles `POST /api/exchanges/{vhost}/{exchange}/publish`. Responds once the message is durable
/// in every queue that it was routed to.
final class PublishMessageCall {

    /// Allowance for the JSON that surrounds a base64 body.
    private static final int OVERHEAD_BYTES = 1 << 20;

    /// Maximum number of routing keys, including those in CC and BCC.
    private static final int MAX_KEYS = 1024;

    private PublishMessageCall() {}

    static void publish(RabbitRequest request) throws ManagementApiException {
        String exchange = RabbitExchangeCalls.nameFromPath(request.pathParam("exchange"));
        if (request.vhost().exchange(exchange) == null) {
            throw ManagementApiException.badRequest(
                    "404 NOT_FOUND - no exchange '%s' in vhost '%s'"
                            .formatted(exchange, request.pathParam(ManagementRoute.VHOST)));
        }
        request.checkPermission(Operation.WRITE, exchange);
        String alarm = request.services().config().alarm().apply(request.vhost().name());
        if (!alarm.isEmpty()) {
            throw ManagementApiException.unavailable("Publishers are blocked: " + alarm);
        }
        long maxBytes = request.services().config().maxMessageBytes() * 4L / 3 + OVERHEAD_BYTES;
        request.readBody(
                (int) Math.min(Integer.MAX_VALUE, maxBytes),
                body -> publish(request, RabbitExchangeCalls.requireExchange(request), body));
    }

    private static void publish(RabbitRequest request, ExchangeView exchange, RabbitJsonBody body)
            throws ManagementApiException {
        if (exchange.internal()) {
            throw ManagementApiException.notAuthorised(
                    "ACCESS_REFUSED - cannot publish to internal exchange '%s' in vhost '%s'"
                            .formatted(exchange.name(), exchange.vhost()));
        }
        ComposedMessage message = parseMessage(request, exchange, body);
        Set<String> keys = routingKeys(message);
        if (keys.size() > MAX_KEYS) {
            throw ManagementApiException.badRequest(
                    "406 PRECONDITION_FAILED - the message has %d routing keys, allowed: up to %d"
                            .formatted(keys.size(), MAX_KEYS));
        }
        for (String key : keys) {
            ManagementPermissionChecks.checkTopic(request, exchange.name(), Operation.WRITE, key);
        }
        List<QueueView> targets = route(request.vhost(), exchange, message);
        for (QueueView target : targets) {
            request.caller()
                    .checkPublishTarget(request.services().messaging().topology().view(), target);
        }
        request.services()
                .messaging()
                .traffic()
                .recordPublish(
                        exchange.vhost(), exchange.name(), message.bodyBytes(), targets.size());
        if (targets.isEmpty()) {
            request.respond(200, Map.of("routed", false));
        } else {
            send(request, message, targets);
        }
    }

    static void send(RabbitRequest request, ComposedMessage message, List<QueueView> targets) {
        RabbitQueueCalls.client(request)
                .publish(message, targets, request.guarded(outcome -> respond(request, outcome)));
    }

    private static void respond(RabbitRequest request, QueueSession.PublishOutcome outcome)
            throws ManagementApiException {
        switch (outcome) {
            case CONFIRMED -> request.respond(200, Map.of("routed", true));
            case REJECTED ->
                    throw ManagementApiException.badRequest(
                            "Message rejected: a target queue is full");
            case FAILED ->
                    throw ManagementApiException.unavailable(
                            "The message may or may not have been stored; publish it again");
        }
    }

    private static ComposedMessage parseMessage(
            RabbitRequest request, ExchangeView exchange, RabbitJsonBody body)
            throws ManagementApiException {
        MessageProperties properties = MessagePropertiesJson.fromJson(body.node("properties"));
        String user = properties.userId();
        if (user != null && !user.equals(request.caller().name())) {
            throw ManagementApiException.badRequest(
                    "406 PRECONDITION_FAILED - user_id property set to '%s' but authenticated user was '%s'"
                            .formatted(user, request.caller().name()));
        }
        byte[] payload = decodePayload(body);
        int max = request.services().config().maxMessageBytes();
        if (payload.length > max) {
            throw ManagementApiException.badRequest(
                    "406 PRECONDITION_FAILED - message size %d is larger than configured max size %d"
                            .formatted(payload.length, max));
        }
        int bytes = properties.bytes().remaining();
        if (bytes > ComposedMessage.MAX_PROPERTIES_BYTES) {
            throw ManagementApiException.badRequest(
                    "406 PRECONDITION_FAILED - properties and headers have %d bytes, allowed: up to %d"
                            .formatted(bytes, ComposedMessage.MAX_PROPERTIES_BYTES));
        }
        PublishId id = publishId(properties, request.caller().name());
        return new ComposedMessage(
                exchange.name(),
                MessagePropertiesJson.checkShortString(
                        "routing_key", body.requiredString("routing_key")),
                id == null
                        ? properties
                        : properties.withHeaders(PublishId.stripHeaders(properties.headers())),
                payload,
                parseTtlMs(properties),
                id);
    }

    private static @Nullable PublishId publishId(MessageProperties properties, String user)
            throws ManagementApiException {
        try {
            return PublishId.of(properties.headers(), user);
        } catch (FieldTableException e) {
            throw ManagementApiException.badRequest(
                    "406 PRECONDITION_FAILED - invalid message: " + e.getMessage());
        }
    }

    private static byte[] decodePayload(RabbitJsonBody body) throws ManagementApiException {
        String payload = body.requiredString("payload");
        String encoding = body.requiredString("payload_encoding");
        switch (encoding) {
            case "string" -> {
                return payload.getBytes(StandardCharsets.UTF_8);
            }
            case "base64" -> {
                try {
                    return Base64.getDecoder().decode(payload);
                } catch (IllegalArgumentException e) {
                    throw ManagementApiException.badRequest("The payload is not valid base64");
                }
            }
            default ->
                    throw ManagementApiException.badRequest(
                            "payload_encoding is '%s', allowed: string, base64"
                                    .formatted(encoding));
        }
    }

    private static long parseTtlMs(MessageProperties properties) throws ManagementApiException {
        String expiration = properties.expiration();
        if (expiration == null) {
            return -1;
        }
        try {
            long ttl = Long.parseLong(expiration);
            if (ttl >= 0 && ttl <= ComposedMessage.MAX_TTL_MS) {
                return ttl;
            }
        } catch (NumberFormatException e) {
            // Rejected below, like a value out of range.
        }
        throw ManagementApiException.badRequest(
                "406 PRECONDITION_FAILED - invalid expiration '%s', allowed: milliseconds, 0 to %d"
                        .formatted(expiration, ComposedMessage.MAX_TTL_MS));
    }

    /// Returns the routing key and the keys from the `CC` and `BCC` headers.
    private static Set<String> routingKeys(ComposedMessage message) {
        Set<String> keys = new LinkedHashSet<>();
        keys.add(message.routingKey());
        for (String header : new String[] {"CC", "BCC"}) {
            if (message.get().get(header) instanceof List<?> more) {
                more.forEach(
                        key -> {
                            if (key instanceof String text) {
                                keys.add(text);
                            }
                        });
            }
        }
        return keys;
    }

    static List<QueueView> route(VhostView vhost, ExchangeView exchange, ComposedMessage message) {
        Set<QueueView> targets = new LinkedHashSet<>();
        for (String key : routingKeys(message)) {
            vhost.route(exchange, key, message, targets);
        }
        TailQueues.clearIfUnroutable(targets);
        return new ArrayList<>(targets);
    }
}
