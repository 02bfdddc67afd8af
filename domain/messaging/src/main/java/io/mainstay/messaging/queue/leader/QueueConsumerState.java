package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.message.StoredMessage;

import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/// The in-memory delivery state of one consumer, kept by the [QueueDispatcher] that delivers its
/// messages. Apply thread only.
final class QueueConsumerState extends DeliveryOwner {

    final ConsumerHandle handle;
    final ConsumerSpec spec;
    private final DeliveryListener listener;

    /// A stream consumer's next offset, for monitoring; -1 for other consumers.
    volatile long nextOffset = -1;

    private volatile boolean isStandby;

    /// The order in which the consumer subscribed, and in which it was last served. Maintained by
    /// [ConsumerSelector].
    long arrival;

    long lastServed;

    /// Whether the consumer had no capacity at the last check. Maintained by [ConsumerSelector].
    boolean parked;

    /// Whether a delivery is waiting for this consumer to settle a message.
    private volatile boolean blocked;

    /// The number of deliveries so far, and the highest sequence among them.
    private long deliveryCount;

    private long highestSequence = Long.MIN_VALUE;

    /// Deliveries that followed higher sequences and that the consumer had not received when it
    /// last settled. Maps each sequence to the delivery count at which it was sent.
    private final Long2LongHashMap outOfOrder = new Long2LongHashMap(-1);

    /// The value of `deliveryCount` at which the credit is used up.
    private long deliveryLimit;

    private @Nullable Runnable onDrained;
    private final @Nullable MessageSelector selector;

    /// Whether a classic or quorum queue has this consumer.
    boolean subscribed;

    /// The number of consumers that this one waits for; see [ConsumerHandover].
    int predecessors;

    /// See [#onDeliveryLost].
    private final LongHashSet lostDeliveries = new LongHashSet();

    QueueConsumerState(
            ConsumerHandle handle,
            ConsumerSpec spec,
            DeliveryListener listener,
            SessionOutbox outbox) {
        super(outbox);
        this.handle = handle;
        this.spec = spec;
        this.listener = listener;
        this.deliveryLimit = spec.options().credited() ? 0 : Long.MAX_VALUE;
        this.selector = spec.options().parseSelector();
    }

    boolean hasSelector() {
        return selector != null;
    }

    boolean matches(StoredMessage message, int redeliveries) {
        return selector == null || selector.matches(message, redeliveries);
    }

    /// Estimates the work of [#matches]: 1, plus 1 per KiB that the selector may read.
    int scanCost(StoredMessage message) {
        return selector == null
                ? 1
                : 1 + selector.predicates() * (message.storedProperties().remaining() + 64) / 1_024;
    }

    @Override
    boolean hasOptions() {
        return !spec.options().isNone();
    }

    /// @param limit the total number of deliveries that the consumer accepts
    /// @param drained see [ConsumerHandle#setCredit]
    void setDeliveryLimit(long limit, @Nullable Runnable drained) {
        deliveryLimit = limit;
        onDrained = drained;
    }

    boolean isDraining() {
        return onDrained != null;
    }

    /// Discards the remaining credit and notifies the listener, if a drain is pending.
    void completeDrain(QueueDispatcher dispatcher) {
        if (onDrained != null) {
            outbox.add(onDrained);
            dispatcher.markForFlush(outbox);
            setDeliveryLimit(deliveryCount, null);
        }
    }

    boolean hasCredit() {
        return deliveryCount < deliveryLimit;
    }

    /// Returns whether the credit and the prefetch limit allow a delivery.
    boolean isWithinLimits() {
        return hasCredit() && isBelowPrefetch();
    }

    /// Reserves capacity for a delivery, if there is any.
    boolean tryAcquire(int bytes) {
        return predecessors == 0
                && isWithinLimits()
                && (spec.window() == null || spec.window().tryAcquire(bytes));
    }

    boolean hasCapacity() {
        return predecessors == 0
                && isWithinLimits()
                && (spec.window() == null || spec.window().hasCapacity());
    }

    private boolean isBelowPrefetch() {
        if (spec.prefetch() > 0
                && !spec.autoAck()
                && unackedCount + lostDeliveries.size() >= spec.prefetch()) {
            markBlocked();
            return false;
        }
        blocked = false;
        return true;
    }

    /// Records that a delivery is waiting for this consumer to settle a message.
    void markBlocked() {
        blocked = true;
    }

    /// Any thread.
    boolean isBlocked() {
        return blocked;
    }

    void releaseCapacity(int bytes) {
        if (spec.window() != null) {
            spec.window().release(bytes);
        }
    }

    void deliver(Delivery delivery) {
        deliveryCount++;
        if (delivery.sequence() < highestSequence && !spec.autoAck()) {
            outOfOrder.put(delivery.sequence(), deliveryCount);
        }
        highestSequence = Math.max(highestSequence, delivery.sequence());
        outbox.addDelivery(listener, () -> handle.onDelivered(delivery));
    }

    /// Called when the consumer settles, with the number of deliveries it had received by then.
    void onDeliveriesReceived(long deliveries) {
        if (!outOfOrder.isEmpty()) {
            outOfOrder.values().removeIfLong(deliveryNumber -> deliveryNumber <= deliveries);
        }
    }

    @Override
    boolean hasReceived(long sequence) {
        return outOfOrder.isEmpty() || !outOfOrder.containsKey(sequence);
    }

    /// If this consumer gets the message again, that is a new delivery.
    @Override
    void onReleased(long sequence) {
        if (!outOfOrder.isEmpty()) {
            outOfOrder.remove(sequence);
        }
        releaseLost(sequence);
    }

    @Override
    void onDeliveryLost(long sequence) {
        if (!spec.autoAck()) {
            lostDeliveries.add(sequence);
        }
    }

    @Override
    boolean releaseLost(long sequence) {
        return !lostDeliveries.isEmpty() && lostDeliveries.remove(sequence);
    }

    @Override
    long[] lostBetween(long first, long last) {
        return lostDeliveries.isEmpty()
                ? NONE
                : lostDeliveries.stream()
                        .mapToLong(Long::longValue)
                        .filter(sequence -> sequence >= first && sequence <= last)
                        .toArray();
    }

    /// Any thread.
    boolean isStandby() {
        return isStandby;
    }

    void setStandby(boolean standby, QueueDispatcher dispatcher) {
        if (isStandby != standby) {
            isStandby = standby;
            outbox.add(() -> listener.onStandbyChanged(handle));
            dispatcher.markForFlush(outbox);
        }
    }

    /// @param resumePoint see [LocalQueueSession#resumePoint]
    void notifySubscribed(long resumePoint) {
        outbox.add(() -> handle.onSubscribed(resumePoint));
    }

    /// @param unavailable whether the queue may get a leader again, on this node or another
    void notifyCancelled(String reason, boolean unavailable) {
        outbox.add(
                unavailable
                        ? () -> listener.onQueueUnavailable(handle, reason)
                        : () -> listener.onCancelled(handle, reason));
    }

    @Override
    void onAckTimeout(long queue, long sequence, long timeoutMs) {
        outbox.add(() -> listener.onAckTimeout(handle, sequence, timeoutMs));
    }
}
