package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.PayloadText;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A message of a queue.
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
        @Nullable Integer position) {

    static QueuedMessageJson of(Delivery delivery, int maxBodyBytes, @Nullable Integer position) {
        StoredMessage message = delivery.message();
        ByteBuffer body = message.body();
        boolean truncated = body.remaining() > maxBodyBytes;
        if (truncated) {
            body.limit(body.position() + maxBodyBytes);
        }
        String text = PayloadText.decodeUtf8(body.duplicate(), truncated);
        return new QueuedMessageJson(
                message.exchange(),
                message.routingKey(),
                delivery.redelivered(),
                delivery.returns(),
                message.bodyBytes(),
                MessagePropertiesJson.of(message.decodeProperties()),
                text == null ? PayloadText.base64(body) : text,
                text == null ? "base64" : "text",
                truncated,
                position);
    }
}
