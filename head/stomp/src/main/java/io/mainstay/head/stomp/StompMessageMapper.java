package io.mainstay.head.stomp;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTopology;
import io.mainstay.messaging.message.BodyType;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.MessagePropertiesBuilder;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Converts between STOMP headers and the stored properties of a message.
final class StompMessageMapper {
    static final String SCHEDULED_DELAY = "AMQ_SCHEDULED_DELAY";

    private static final Map<String, Property> TEXT_PROPERTIES =
            Map.of(
                    "content-type",
                    Property.CONTENT_TYPE,
                    "content-encoding",
                    Property.CONTENT_ENCODING,
                    "expiration",
                    Property.EXPIRATION,
                    "type",
                    Property.TYPE,
                    "user-id",
                    Property.USER_ID,
                    "app-id",
                    Property.APP_ID);

    /// Headers that describe a frame or stand for a property. They are never application headers, so a publisher cannot forge them.
    private static final Set<String> RESERVED =
            Set.of(
                    "destination",
                    "receipt",
                    "transaction",
                    "content-length",
                    "subscription",
                    "message-id",
                    "ack",
                    "redelivered",
                    "persistent",
                    "priority",
                    "correlation-id",
                    "amqp-message-id",
                    "reply-to",
                    "timestamp");

    /// Any other `expires` is an application header: as a time in milliseconds it would drop the message.
    private static final Pattern UNIX_TIME_MS = Pattern.compile("[1-9]\\d{12}");

    private StompMessageMapper() {}

    /// @param replyTo replaces the frame's header
    /// @param origin see [MessageHeaders#ORIGIN]
    static MessageProperties toProperties(
            StompFrame frame,
            @Nullable String replyTo,
            @Nullable String origin,
            Clock clock,
            boolean isActiveMq)
            throws ClientException {
        try {
            MessagePropertiesBuilder builder =
                    new MessagePropertiesBuilder()
                            .text(Property.CONTENT_TYPE, defaultContentType(frame))
                            .text(Property.REPLY_TO, replyTo)
                            .messageId(frame.header("amqp-message-id"))
                            .correlationId(frame.header("correlation-id"))
                            .header(MessageHeaders.ORIGIN, origin);
            for (Map.Entry<String, String> header : frame.headers().entrySet()) {
                add(frame, header.getKey(), header.getValue(), builder);
            }
            if (isScheduled(frame)) {
                builder.header(DelayHeader.NAME, delayMs(frame));
            }
            if (!frame.has("expiration")
                    && frame.header("expires") instanceof String expires
                    && UNIX_TIME_MS.matcher(expires).matches()) {
                long atMs = Long.parseLong(expires);
                long ttlMs = Math.max(0, atMs - clock.wallMs());
                builder.header(MessageHeaders.EXPIRATION, atMs + delayMs(frame))
                        .text(Property.EXPIRATION, Long.toString(ttlMs));
            }
            if (isActiveMq) {
                return builder.timestampMs(
                                frame.number("timestamp", 0, Long.MAX_VALUE, clock.wallMs()))
                        .build();
            }
            MessageProperties properties = builder.build();
            return frame.has("timestamp")
                    ? properties.withTimestamp(frame.number("timestamp", 0, Long.MAX_VALUE, 0))
                    : properties;
        } catch (IllegalArgumentException tooLong) {
            throw StompErrors.invalid(String.valueOf(tooLong.getMessage()));
        }
    }

    static boolean isScheduled(StompFrame frame) throws ClientException {
        return delayMs(frame) > 0;
    }

    private static long delayMs(StompFrame frame) throws ClientException {
        return frame.number(SCHEDULED_DELAY, 0, ComposedMessage.MAX_TTL_MS, 0);
    }

    /// As in ActiveMQ, a body without `content-length` reaches JMS consumers as text.
    private static @Nullable String defaultContentType(StompFrame frame) throws ClientException {
        return switch (frame.headers()
                .getOrDefault("amq-msg-type", frame.has("content-length") ? "bytes" : "text")) {
            case "text" -> BodyType.TEXT.contentType();
            case "bytes" -> null;
            default -> throw frame.invalidHeader("amq-msg-type", "text or bytes");
        };
    }

    private static void add(
            StompFrame frame, String name, String value, MessagePropertiesBuilder builder)
            throws ClientException {
        switch (name) {
            case "message-id" ->
                    throw StompErrors.invalid(
                            "header 'message-id' is not allowed on SEND; use amqp-message-id");
            case "transformation",
                    "AMQ_SCHEDULED_PERIOD",
                    "AMQ_SCHEDULED_REPEAT",
                    "AMQ_SCHEDULED_CRON",
                    "AMQ_SCHEDULER_ACTION" ->
                    throw StompErrors.unsupported("header '%s'".formatted(name));
            case SCHEDULED_DELAY, "amq-msg-type" -> {}
            case "persistent" -> builder.persistent(frame.flag(name, false));
            case "priority" -> builder.priority((int) frame.number(name, 0, 255, 0));
            case MessageHeaders.GROUP_SEQUENCE ->
                    builder.header(
                            name,
                            (int) frame.number(name, Integer.MIN_VALUE, Integer.MAX_VALUE, 0));
            case PublishId.SEQUENCE_HEADER ->
                    builder.header(name, frame.number(name, 0, Long.MAX_VALUE, 0));
            default -> {
                if (TEXT_PROPERTIES.get(name) instanceof Property property) {
                    builder.text(property, value);
                } else if (!RESERVED.contains(name) && !isHidden(name)) {
                    ClientTopology.checkLength("header name", name);
                    builder.header(name, value);
                }
            }
        }
    }

    /// Applications commonly use the two id headers for their own purposes.
    private static boolean isHidden(String name) {
        return MessageHeaders.isInternal(name)
                && !name.equals(MessageHeaders.CORRELATION_ID)
                && !name.equals(MessageHeaders.MESSAGE_ID);
    }

    /// Adds the headers of a message to a MESSAGE frame. Tables, lists and bytes have no text form, and are left out.
    static void addHeaders(
            MessageProperties properties, StompFrameBuilder frame, boolean isActiveMq) {
        Map<String, @Nullable Object> headers = new LinkedHashMap<>();
        TEXT_PROPERTIES.forEach((name, property) -> headers.put(name, properties.text(property)));
        headers.put(
                "timestamp", properties.has(Property.TIMESTAMP) ? properties.timestamp() : null);
        headers.put("priority", properties.has(Property.PRIORITY) ? properties.priority() : null);
        headers.put(
                "correlation-id",
                properties.has(Property.CORRELATION_ID)
                        ? properties.correlationId()
                        : MessageHeaders.correlationId(properties));
        long expiresMs = MessageHeaders.expirationMs(properties);
        headers.put("expires", expiresMs > 0 ? expiresMs : null);
        properties
                .headers()
                .values()
                .forEach(
                        (name, value) -> {
                            // An application header may stand in for an absent property, except for
                            // the verified user.
                            boolean isShown =
                                    headers.containsKey(name)
                                            ? !name.equals("user-id")
                                            : !RESERVED.contains(name)
                                                    && !isHidden(name)
                                                    && !name.isEmpty();
                            if (isShown) {
                                headers.putIfAbsent(name, scalar(value));
                            }
                        });
        if (isActiveMq) {
            ActiveMqHeaders.addJmsHeaders(properties, headers);
        }
        headers.forEach(frame::header);
        frame.header("persistent", properties.persistent() ? "true" : null);
        frame.header(
                "amqp-message-id",
                properties.has(Property.MESSAGE_ID)
                        ? properties.messageId()
                        : MessageHeaders.messageId(properties));
        if (properties.replyTo() instanceof String replyTo) {
            frame.header("reply-to", replyDestination(replyTo, isActiveMq));
        }
    }

    private static String replyDestination(String replyTo, boolean isActiveMq) {
        if (StompDestination.Kind.of(replyTo) != null) {
            return replyTo;
        }
        return isActiveMq
                ? ActiveMqHeaders.replyTo(replyTo)
                : StompDestination.Kind.REPLY_QUEUE.prefix + replyTo;
    }

    private static @Nullable Object scalar(Object value) {
        return value instanceof FieldValue.Timestamp(long seconds)
                ? (Object) seconds
                : MessageHeaders.scalar(value);
    }
}
