package io.mainstay.messaging.queue.simulation;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/// A message whose body starts with its id. The rest of the body is derived from the id.
///
/// @param queues the ids of the queues that it may reach: directly, as a dead letter or after its
///     delay
/// @param delayMs 0 for no delay
record SentMessage(
        long id,
        int size,
        long publisher,
        Set<Long> queues,
        String exchange,
        String routingKey,
        long delayMs,
        int priority,
        @Nullable PublishId publishId)
        implements OutgoingMessage {

    byte[] body() {
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES + size);
        new SplittableRandom(id).nextBytes(body.array());
        return body.putLong(0, id).array();
    }

    FieldTable headers() {
        if (routingKey.equals(SimJmsClients.ROUTING_KEY)) {
            return SimJmsClients.headers(id);
        }
        return delayMs == 0 ? FieldTable.EMPTY : new FieldTable(Map.of(DelayHeader.NAME, delayMs));
    }

    @Override
    public ByteBuffer properties() {
        // A delayed or dead-lettered message is republished with the delivery mode in its
        // properties.
        MessageProperties persistent = MessageProperties.NONE.withDeliveryMode(2);
        return (headers().isEmpty() ? persistent : persistent.withHeaders(headers())).bytes();
    }

    @Override
    public int bodyBytes() {
        return Long.BYTES + size;
    }

    @Override
    public void copyBody(ByteBuffer target) {
        target.put(body());
    }

    @Override
    public long ttlMs() {
        return -1;
    }

    @Override
    public boolean persistent() {
        return true;
    }
}
