package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A stored message that is published again, with another exchange, routing key or properties. It
/// shares the original's body.
public record RepublishedMessage(
        String exchange,
        String routingKey,
        ByteBuffer properties,
        ByteBuffer body,
        long ttlMs,
        int priority,
        boolean persistent,
        long delayMs,
        @Nullable HandoffId handoffId)
        implements OutgoingMessage {

    public RepublishedMessage withHandoffId(@Nullable HandoffId id) {
        return new RepublishedMessage(
                exchange, routingKey, properties, body, ttlMs, priority, persistent, delayMs, id);
    }

    /// Returns `null`: the broker sends this message, not its original publisher.
    @Override
    public @Nullable PublishId publishId() {
        return null;
    }

    @Override
    public int bodyBytes() {
        return body.remaining();
    }

    @Override
    public void copyBody(ByteBuffer target) {
        target.put(body.duplicate());
    }
}
