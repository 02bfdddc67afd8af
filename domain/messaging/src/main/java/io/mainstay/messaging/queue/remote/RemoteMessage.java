package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A message that a client published on another node.
record RemoteMessage(
        String exchange,
        String routingKey,
        ByteBuffer properties,
        ByteBuffer body,
        long ttlMs,
        int priority,
        boolean persistent,
        long delayMs,
        @Nullable PublishId publishId)
        implements OutgoingMessage {

    @Override
    public int bodyBytes() {
        return body.remaining();
    }

    @Override
    public void copyBody(ByteBuffer target) {
        target.put(body.duplicate());
    }
}
