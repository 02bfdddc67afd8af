package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.messaging.message.StoredMessage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/// A channel's consumer of direct replies. Confined to the event loop, except for [#onReply].
final class DirectReplyConsumer implements DirectReplyRouter.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(DirectReplyConsumer.class);

    private final AmqpChannel channel;
    private final String tag;
    private final byte[] tagBytes;
    private final AmqpAckHandler ackHandler;
    private final String key;
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();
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

    /// Thread-safe. No queue can keep a reply, so a client that falls behind loses its channel.
    @Override
    public void onReply(StoredMessage message) {
        if (hasOverflowed.get()) {
            return;
        }
        try {
            if (channel.connection().replyWindow().tryAcquire(message.bytes().remaining())) {
                channel.connection().runOnEventLoop(() -> deliver(message));
            } else if (!hasOverflowed.getAndSet(true)) {
                channel.connection().runOnEventLoop(this::failChannel);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped a direct reply: the event loop has shut down", e);
        }
    }

    private void failChannel() {
        channel.connection()
                .fail(
                        channel,
                        0,
                        new AmqpException(
                                ReplyCode.PRECONDITION_FAILED,
                                "more than %d bytes of direct replies are unread; use a reply queue"
                                        .formatted(AmqpLimits.DIRECT_REPLY_BYTES)));
    }

    private void deliver(StoredMessage message) {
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
        channel.connection().flushReply(message.bytes().remaining());
    }
}
