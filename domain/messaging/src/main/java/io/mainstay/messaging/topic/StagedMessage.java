package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A copy of a message for a stream with `x-topic`. It is persistent, like every record.
record StagedMessage(
        String exchange,
        String routingKey,
        ByteBuffer properties,
        ByteBuffer body,
        @Nullable PublishId publishId,
        @Nullable HandoffId handoffId,
        boolean isInRun)
        implements OutgoingMessage {

    static StagedMessage copyOf(OutgoingMessage message) {
        ByteBuffer properties = message.properties().duplicate();
        ByteBuffer body = ByteBuffer.allocate(message.bodyBytes());
        message.copyBody(body.duplicate());
        return new StagedMessage(
                message.exchange(),
                message.routingKey(),
                ByteBuffer.allocate(properties.remaining()).put(properties).flip(),
                body,
                message.publishId(),
                message.handoffId(),
                message.isInRun());
    }

    @Override
    public int bodyBytes() {
        return body.remaining();
    }

    @Override
    public void copyBody(ByteBuffer target) {
        target.put(body.duplicate());
    }

    @Override
    public long ttlMs() {
        return -1;
    }

    @Override
    public int priority() {
        return 0;
    }

    @Override
    public boolean persistent() {
        return true;
    }

    @Override
    public long delayMs() {
        return 0;
    }
}
