package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;

import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;

/// One consumer of a queue, as its dispatcher sees it. Apply thread only.
final class QueueConsumerState extends DeliveryOwner {

    final ConsumerHandle handle;
    final ConsumerSpec spec;
    private final DeliveryListener listener;

    /// Of a reader of a stream, for people who look; otherwise -1.
    volatile long nextOffset = -1;

    /// Of [ConsumerSelector]: when it came, and when it was served last.
    long arrival;

    long lastServed;

    /// Of [ConsumerSelector]: it had no room when it was asked last.
    boolean parked;

    /// A delivery waits until this consumer settles something.
    private volatile boolean blocked;

    /// Deliveries so far, and the highest sequence among them.
    private long deliveryCount;

    private long highestSequence = Long.MIN_VALUE;

    /// Deliveries that came behind higher ones and that the consumer had not heard of when it settled last: by sequence, the how many-th that was.
    private final Long2LongHashMap outOfOrder = new Long2LongHashMap(-1);

    /// See [#onDeliveryLost].
    private final LongHashSet lostDeliveries = new LongHashSet();

    QueueConsumerState(ConsumerHandle handle, ConsumerSpec spec, DeliveryListener listener, SessionOutbox outbox) {
        super(outbox);
        this.handle = handle;
        this.spec = spec;
        this.listener = listener;
    }

    /// Takes room for a delivery, if there is any.
    boolean tryAcquire(int bytes) {
        return isBelowPrefetch() && (spec.window() == null || spec.window().tryAcquire(bytes));
    }

    boolean hasCapacity() {
        return isBelowPrefetch() && (spec.window() == null || spec.window().hasCapacity());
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

    /// A delivery waits until it settles something.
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

    /// The consumer settles, and had heard of so many deliveries when it did.
    void onDeliveriesReceived(long deliveries) {
        if (!outOfOrder.isEmpty()) {
            outOfOrder.values().removeIfLong(deliveryNumber -> deliveryNumber <= deliveries);
        }
    }

    @Override
    boolean hasReceived(long sequence) {
        return outOfOrder.isEmpty() || !outOfOrder.containsKey(sequence);
    }

    /// It comes to this consumer again as another delivery.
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

    /// @param resumePoint see [LocalQueueSession#resumePoint]
    void notifySubscribed(long resumePoint) {
        outbox.add(() -> handle.onSubscribed(resumePoint));
    }

    /// @param unavailable the queue may be led again, here or elsewhere
    void notifyCancelled(String reason, boolean unavailable) {
        outbox.add(unavailable ? () -> listener.onQueueUnavailable(handle, reason) : () -> listener.onCancelled(handle, reason));
    }

    @Override
    void onAckTimeout(long sequence, long timeoutMs) {
        outbox.add(() -> listener.onAckTimeout(handle, sequence, timeoutMs));
    }
}
