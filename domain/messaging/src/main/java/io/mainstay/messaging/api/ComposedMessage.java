package io.mainstay.messaging.api;

import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A message that a protocol listener builds itself, for example to publish it through a management
/// API.
///
/// @param ttlMs the per-message TTL, or -1 for none
/// @param publishId the deduplication id, or `null` if the publisher does not number its messages
public record ComposedMessage(
        String exchange,
        String routingKey,
        MessageProperties decodedProperties,
        byte[] body,
        long ttlMs,
        @Nullable PublishId publishId)
        implements OutgoingMessage, RoutedMessage {

    /// The maximum size of a message's properties, including headers. Clients receive them in one
    /// frame, and RabbitMQ's default frame size is 128 KiB.
    public static final int MAX_PROPERTIES_BYTES = 131_052;

    /// The maximum per-message TTL, as in RabbitMQ.
    public static final long MAX_TTL_MS = 0xffff_ffffL;

    @Override
    public ByteBuffer properties() {
        return decodedProperties.stored();
    }

    @Override
    public int bodyBytes() {
        return body.length;
    }

    @Override
    public void copyBody(ByteBuffer target) {
        target.put(body);
    }

    @Override
    public long delayMs() {
        return DelayHeader.delayMs(decodedProperties.headers());
    }

    @Override
    public int priority() {
        return decodedProperties.priority();
    }

    @Override
    public boolean persistent() {
        return decodedProperties.persistent();
    }

    @Override
    public FieldTable get() {
        return decodedProperties.headers();
    }

    @Override
    public @Nullable String property(String name) {
        return switch (name) {
            case "message_id" -> decodedProperties.messageId();
            case "correlation_id" -> decodedProperties.correlationId();
            case "timestamp" ->
                    decodedProperties.has(Property.TIMESTAMP)
                            ? Long.toString(decodedProperties.timestamp())
                            : null;
            default -> null;
        };
    }
}
