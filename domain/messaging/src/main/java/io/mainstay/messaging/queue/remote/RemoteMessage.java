package io.mainstay.messaging.queue.remote;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A message that a client published on another node.
@Encoded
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

    private static final FieldCodec<RemoteMessage> CODEC = FieldCodec.of(RemoteMessage.class);

    @Override
    public int bodyBytes() {
        return body.remaining();
    }

    @Override
    public void copyBody(ByteBuffer target) {
        target.put(body.duplicate());
    }

    static void write(FieldWriter out, OutgoingMessage message) {
        ByteBuffer body = ByteBuffer.allocate(message.bodyBytes());
        message.copyBody(body);
        CODEC.write(
                out,
                new RemoteMessage(
                        message.exchange(),
                        message.routingKey(),
                        message.properties(),
                        body.flip(),
                        message.ttlMs(),
                        message.priority(),
                        message.persistent(),
                        message.delayMs(),
                        message.publishId()));
    }

    static OutgoingMessage read(FieldReader in) {
        return CODEC.read(in);
    }
}
