package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ChannelWindow;
import io.mainstay.messaging.client.DeliveryProperties;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A consumer on a channel. Writes deliveries as frames and batches settlements (acks, nacks and
/// rejects) into ranges of the queue's message sequence numbers. Confined to the event loop.
final class ChannelConsumer implements DeliveryListener {

    /// Sentinel that is never a valid sequence number.
    private static final long NONE = -1;

    private final AmqpChannel channel;
    private final AmqpConsumeHandler consumeHandler;
    private final AmqpAckHandler ackHandler;
    private final QueueView queue;
    private final Options options;
    private final byte[] tagBytes;
    private final ChannelWindow window;
    private final ChannelWindow.ConsumerShare share;

    /// The channel's delivery count at this consumer's most recent delivery.
    private long lastServedAt;

    /// Written on the event loop.
    private volatile @Nullable QueueConsumer handle;

    private boolean subscribed;

    /// Whether the client has itself asked to delete the queue.
    private boolean expectsDeletion;

    /// The number of unacked deliveries, and whether their sequence numbers are strictly
    /// increasing.
    private int unackedCount;

    private boolean ordered = true;
    private long lastDelivered = NONE;

    /// The current range of sequence numbers to settle, and the number of deliveries in the batch.
    private long rangeStart = NONE;

    private long rangeEnd = NONE;
    private int batchCount;

    /// Earlier ranges of the same batch, usually none.
    private final List<Long> earlierRanges = new ArrayList<>();

    /// The options from the client's `basic.consume`.
    record Options(
            String tag,
            boolean autoAck,
            boolean exclusive,
            int prefetch,
            boolean noWait,
            FieldTable arguments) {}

    ChannelConsumer(
            AmqpChannel channel,
            AmqpConsumeHandler consumeHandler,
            AmqpAckHandler ackHandler,
            QueueView queue,
            Options options,
            ChannelWindow window,
            ChannelWindow.ConsumerShare share) {
        this.channel = channel;
        this.consumeHandler = consumeHandler;
        this.ackHandler = ackHandler;
        this.queue = queue;
        this.options = options;
        this.tagBytes = options.tag().getBytes(StandardCharsets.UTF_8);
        this.window = window;
        this.share = share;
    }

    String tag() {
        return options.tag();
    }

    QueueView queue() {
        return queue;
    }

    @Nullable QueueConsumer handle() {
        return handle;
    }

    void handle(QueueConsumer newHandle) {
        handle = newHandle;
    }

    /// Thread-safe.
    ConsumerInfo info() {
        QueueConsumer consumer = handle;
        return new ConsumerInfo(
                options.tag(),
                queue.name(),
                options.autoAck(),
                options.exclusive(),
                options.prefetch(),
                consumer == null || !consumer.isStandby(),
                consumer == null ? -1 : consumer.nextOffset(),
                options.arguments());
    }

    @Override
    public void onSubscribed(QueueConsumer consumer) {
        handle = consumer;
        subscribed = true;
        channel.resumeWith(
                MethodId.BASIC_CONSUME,
                consumer,
                it -> {
                    if (!options.noWait()) {
                        channel.out().basicConsumeOk(channel.number(), options.tag());
                    }
                });
    }

    @Override
    public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
        consumeHandler.removeConsumer(this);
        channel.resumeWith(
                MethodId.BASIC_CONSUME,
                reason,
                it -> {
                    AmqpException error = AmqpErrors.toAmqpException(it, message);
                    // A queue denies access only when the new consumer or an existing one is
                    // exclusive.
                    boolean heldByOther = it == MessagingError.ACCESS_REFUSED;
                    throw new AmqpException(error.code(), message, heldByOther);
                });
    }

    @Override
    public void onDelivery(QueueConsumer consumer, Delivery delivery) {
        StoredMessage message = delivery.message();
        channel.connection().recordUnflushedDelivery(message.bodyBytes());
        channel.connection().memory().onDelivery(message.bodyBytes());
        if (channel.isClosed()) {
            if (!options.autoAck()) {
                consumer.settle(delivery.sequence(), delivery.sequence(), Settlement.REQUEUE);
            }
            return;
        }
        long tag;
        if (options.autoAck()) {
            tag = ackHandler.nextAutoAckTag();
        } else {
            tag = ackHandler.addUnacked(this, delivery.sequence());
            recordUnacked(delivery.sequence());
        }
        lastServedAt = consumeHandler.countDelivery();
        channel.connection().traffic().flow(FlowKind.QUEUE_READ, queue.name()).add(1);
        ackHandler.counters.recordDelivery(queue, delivery, options.autoAck());
        ackHandler.traceDelivery(queue, delivery, "deliver", tag, options.autoAck());
        channel.out()
                .basicDeliver(
                        channel.number(),
                        tagBytes,
                        tag,
                        delivery.redelivered(),
                        message.exchangeBytes(),
                        message.routingKeyBytes());
        channel.connection()
                .transport()
                .frames()
                .writeContent(
                        channel.number(), DeliveryProperties.of(queue, delivery), message.body());
    }

    private void recordUnacked(long sequence) {
        ordered = unackedCount == 0 || ordered && sequence > lastDelivered;
        lastDelivered = sequence;
        unackedCount++;
    }

    @Override
    public void onDeliveryBatchEnd() {
        channel.connection().flushDeliveries();
    }

    @Override
    public void onCancelled(QueueConsumer consumer, String reason) {
        if (channel.isClosed()) {
            return;
        }
        consumeHandler.removeConsumer(this);
        if (!subscribed) {
            // Cancelled before the subscription completed: the client still waits for a response.
            onRejected(consumer, MessagingError.NOT_FOUND, reason);
            return;
        }
        if (channel.connection().peer().supports("consumer_cancel_notify")) {
            channel.out().basicCancel(channel.number(), options.tag());
            channel.connection().markDirty(channel);
        } else if (queue.isExclusive() && !expectsDeletion) {
            // The client assumes that the queue lasts as long as its connection, and would wait
            // forever.
            channel.connection()
                    .fail(channel, 0, AmqpErrors.toAmqpException(MessagingError.NOT_FOUND, reason));
        }
    }

    void onDeleteRequested(long queueId) {
        expectsDeletion |= queue.id() == queueId;
    }

    @Override
    public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {
        channel.onAckTimeout(timeoutMs);
    }

    /// Called when a transaction holds a settlement. Later ranges must not span that delivery.
    void markUnordered() {
        ordered = false;
    }

    /// Adds a delivery to the batch that [#flushSettleBatch] settles. A range may span sequence
    /// numbers that this consumer does not hold. As long as sequence numbers increase with delivery
    /// tags, it holds none between two deliveries that are settled together.
    void addToSettleBatch(long sequence) {
        boolean extendsRange =
                rangeEnd != NONE && (sequence == rangeEnd + 1 || (ordered && sequence > rangeEnd));
        if (!extendsRange) {
            if (rangeStart != NONE) {
                earlierRanges.add(rangeStart);
                earlierRanges.add(rangeEnd);
            }
            rangeStart = sequence;
        }
        rangeEnd = sequence;
        batchCount++;
    }

    /// Returns the batch's capacity to the channel window.
    ///
    /// @return whether another consumer waits for the freed capacity
    boolean releaseWindow() {
        int deliveries = batchCount;
        batchCount = 0;
        unackedCount -= deliveries;
        return window.onSettled(deliveries);
    }

    /// Settles all deliveries in the batch.
    void flushSettleBatch(Settlement settlement) {
        QueueConsumer consumer = handle;
        if (rangeStart != NONE && consumer != null) {
            if (earlierRanges.isEmpty()) {
                consumer.settle(rangeStart, rangeEnd, settlement);
            } else {
                earlierRanges.add(rangeStart);
                earlierRanges.add(rangeEnd);
                consumer.settle(
                        earlierRanges.stream().mapToLong(Long::longValue).toArray(), settlement);
                earlierRanges.clear();
            }
        }
        rangeStart = NONE;
        rangeEnd = NONE;
    }

    /// Records that a transaction settled one delivery.
    void onSettledByTransaction() {
        unackedCount--;
        window.onSettled(1);
    }

    ChannelWindow.ConsumerShare share() {
        return share;
    }

    long lastServedAt() {
        return lastServedAt;
    }

    /// See [QueueConsumer#claimWindowCredit].
    void claimWindow(Runnable then) {
        if (handle == null) {
            then.run();
        } else {
            handle.claimWindowCredit(then);
        }
    }

    void onWindowOpened() {
        if (handle != null) {
            handle.onWindowOpened();
        }
    }

    /// Cancels the consumer. `done` runs after the last delivery.
    void cancel(Runnable done) {
        if (handle == null) {
            done.run();
        } else {
            handle.cancel(done);
        }
    }
}
