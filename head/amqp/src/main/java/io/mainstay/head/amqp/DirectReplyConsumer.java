package io.mainstay.head.amqp;

import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.messaging.message.StoredMessage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.RejectedExecutionException;

/// A channel's consumer of direct replies. Confined to the event loop, except for [#onReply].
final class DirectReplyConsumer implements DirectReplyRouter.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(DirectReplyConsumer.class);

    private final AmqpChannel channel;
    private final String tag;
    private final byte[] tagBytes;
    private final AmqpAckHandler ackHandler;
    private final String key;
    private boolean closed;

    DirectReplyConsumer(AmqpChannel channel, String tag, AmqpAckHandler ackHandler) {
        this.channel = channel;
        this.tag = tag;
        this.tagBytes = tag.getBytes(StandardCharsets.UTF_8);
        this.ackHandler = ackHandler;
        this.key = channel.connection().shared().services().replies().register(this);
    }

    String tag() {
        return tag;
    }

    String key() {
        return key;
    }

    void close() {
        closed = true;
        channel.connection().shared().services().replies().remove(key);
    }

    /// Thread-safe. Drops the reply if the client is not reading its socket, just as if it had
    /// disconnected.
    @Override
    public void onReply(StoredMessage message) {
        if (!channel.connection().window().tryAcquire(message.bodyBytes())) {
            LOG.info("Dropped a direct reply: the client is not reading from its socket");
            return;
        }
        try {
            channel.connection().runOnEventLoop(() -> deliver(message));
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped a direct reply: the event loop has shut down", e);
        }
    }

    private void deliver(StoredMessage message) {
        channel.connection().recordUnflushedDelivery(message.bodyBytes());
        if (!closed && !channel.isClosed()) {
            channel.out()
                    .basicDeliver(
                            channel.number(),
                            tagBytes,
                            ackHandler.nextAutoAckTag(),
                            false,
                            message.exchangeBytes(),
                            message.routingKeyBytes());
            channel.connection()
                    .transport()
                    .frames()
                    .writeContent(channel.number(), message.properties(), message.body());
        }
        channel.connection().flushDeliveries();
    }
}
