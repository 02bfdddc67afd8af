package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A message that is published to a delayed exchange's internal queue. Its TTL there is its delay.
record DelayedOutgoingMessage(OutgoingMessage message) implements OutgoingMessage {

    @Override
    public long ttlMs() {
        return message.delayMs();
    }

    @Override
    public String exchange() {
        return message.exchange();
    }

    @Override
    public String routingKey() {
        return message.routingKey();
    }

    @Override
    public ByteBuffer properties() {
        return message.properties();
    }

    @Override
    public int bodyBytes() {
        return message.bodyBytes();
    }

    @Override
    public void copyBody(ByteBuffer target) {
        message.copyBody(target);
    }

    @Override
    public int priority() {
        return message.priority();
    }

    @Override
    public boolean persistent() {
        return message.persistent();
    }

    @Override
    public long delayMs() {
        return message.delayMs();
    }

    @Override
    public @Nullable PublishId publishId() {
        return message.publishId();
    }

    @Override
    public @Nullable HandoffId handoffId() {
        return message.handoffId();
    }
}
