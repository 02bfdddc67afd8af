package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.PayloadText;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.BodyType;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.message.StructuredBody;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/// A message of a queue.
///
/// @param id see [#idOf]
/// @param decoded the entries of a JMS map or stream message, unless the body is truncated
record QueuedMessageJson(
        String exchange,
        String routingKey,
        boolean redelivered,
        int returns,
        int bytes,
        @JsonUnwrapped MessagePropertiesJson properties,
        String payload,
        String encoding,
        boolean truncated,
        @Nullable Integer position,
        String id,
        @Nullable Map<String, @Nullable Object> decoded) {

    /// A decoded value takes many times the heap of its encoding, and a response has up to 100 messages.
    private static final int MAX_DECODED_BYTES = 16 << 10;

    private static final int MAX_DECODED_BYTES_OF_ONE = 1 << 20;

    /// Includes the queue's id, because a queue that is declared again restarts its sequences.
    static String idOf(QueueView queue, Delivery delivery) {
        return "%x-%x".formatted(queue.id(), delivery.sequence());
    }

    /// @param isOnly whether the response has no other message
    static QueuedMessageJson of(
            QueueView queue,
            Delivery delivery,
            int maxBodyBytes,
            @Nullable Integer position,
            boolean isOnly) {
        StoredMessage message = delivery.message();
        ByteBuffer body = message.body();
        boolean truncated = body.remaining() > maxBodyBytes;
        if (truncated) {
            body.limit(body.position() + maxBodyBytes);
        }
        String text = PayloadText.decodeUtf8(body.duplicate(), truncated);
        MessageProperties properties = message.decodeProperties();
        Map<String, @Nullable Object> decoded =
                truncated
                                || body.remaining()
                                        > (isOnly ? MAX_DECODED_BYTES_OF_ONE : MAX_DECODED_BYTES)
                        ? null
                        : decode(properties, body);
        return new QueuedMessageJson(
                message.exchange(),
                message.routingKey(),
                delivery.redelivered(),
                delivery.returns(),
                message.bodyBytes(),
                MessagePropertiesJson.of(properties),
                text == null ? PayloadText.base64(body) : text,
                text == null ? "base64" : "text",
                truncated,
                position,
                idOf(queue, delivery),
                decoded);
    }

    /// The keys of a stream message's entries are their indexes.
    private static @Nullable Map<String, @Nullable Object> decode(
            MessageProperties properties, ByteBuffer body) {
        BodyType type =
                BodyType.of(
                        properties.has(Property.CONTENT_TYPE)
                                ? properties.text(Property.CONTENT_TYPE)
                                : null);
        if (type != BodyType.MAP && type != BodyType.STREAM) {
            return null;
        }
        Map<String, Object> entries = new LinkedHashMap<>();
        try {
            if (type == BodyType.MAP) {
                entries.putAll(StructuredBody.decodeMap(body));
            } else {
                StructuredBody.decodeList(body)
                        .forEach(value -> entries.put(Integer.toString(entries.size()), value));
            }
        } catch (FieldTableException malformed) {
            return null;
        }
        return AdminFieldTableJson.toJson(new FieldTable(entries));
    }
}
