package io.mainstay.messaging.client;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Limits the unacked deliveries of all consumers on a channel (`basic.qos` with `global`). Also
/// enforces the connection's limit on unwritten bytes and the node's limit on unacked deliveries.
/// Thread-safe.
public final class ChannelWindow implements DeliveryWindow {

    /// The count of a closed channel. It stays negative regardless of later settlements.
    private static final int CLOSED = Integer.MIN_VALUE / 2;

    /// The count is reported to the node in steps of this many deliveries.
    static final int STEP = 32;

    /// The heap that one unacked delivery uses.
    static final int DELIVERY_BYTES = 128;

    /// Unacked deliveries that every channel may have in a full pool. In an overdrawn one it may have [#STEP].
    static final int MIN_PER_CHANNEL = 2_048;

    private final Runnable onNodeRoom = this::wakeWaiters;
    private final ConnectionWindow connection;
    private final MemoryPool nodeLimit;
    private final AtomicInteger unacked = new AtomicInteger();
    private final AtomicBoolean hasWaiters = new AtomicBoolean();
    private final DeliveryWindow autoAckWindow = new AutoAckWindow();

    /// The global prefetch count, or 0 for no limit.
    private volatile int limit;

    private int fetched;

    /// The only consumer that may take capacity, or `null` if all may.
    private volatile @Nullable ConsumerShare reservedFor;

    ChannelWindow(ConnectionWindow connection, MemoryPool nodeLimit) {
        this.connection = connection;
        this.nodeLimit = nodeLimit;
    }

    @Override
    public boolean tryAcquire(int bytes) {
        if (!acquire()) {
            registerWaiter();
            if (!acquire()) {
                return false;
            }
        }
        if (connection.tryAcquire(bytes)) {
            return true;
        }
        adjust(-1);
        return false;
    }

    @Override
    public boolean hasCapacity() {
        if (!canAcquire(unacked.get())) {
            registerWaiter();
            if (!canAcquire(unacked.get())) {
                return false;
            }
        }
        return connection.hasCapacity();
    }

    private boolean canAcquire(int current) {
        int max = limit;
        return current >= 0 && (max == 0 || current < max) && !exceedsNodeLimit(current);
    }

    /// Registers for a wakeup. If capacity is freed between this call and the next attempt, one of
    /// the two threads sees it.
    private void registerWaiter() {
        hasWaiters.set(true);
        if (nodeLimit.isFull()) {
            nodeLimit.whenRoom(onNodeRoom, 0);
        }
    }

    /// One consumer's view of the window. Other consumers cannot take capacity while it is
    /// [reserved][#reserveFor] for this one.
    public final class ConsumerShare implements DeliveryWindow {

        /// Whether this consumer was denied capacity since its last acquisition or reservation.
        private volatile boolean waiting;

        @Override
        public boolean tryAcquire(int bytes) {
            boolean taken = isEligible() && ChannelWindow.this.tryAcquire(bytes);
            waiting = !taken;
            return taken;
        }

        @Override
        public boolean hasCapacity() {
            boolean room = isEligible() && ChannelWindow.this.hasCapacity();
            if (!room) {
                waiting = true;
            }
            return room;
        }

        private boolean isEligible() {
            ConsumerShare holder = reservedFor;
            return holder == null || holder == this;
        }

        @Override
        public void release(int bytes) {
            ChannelWindow.this.release(bytes);
        }

        public boolean isWaiting() {
            return waiting;
        }
    }

    public ConsumerShare newShare() {
        return new ConsumerShare();
    }

    /// Reserves all capacity for one consumer. The caller that ends the reservation must notify the
    /// other consumers, which may have been denied meanwhile.
    ///
    /// @param share the consumer, or `null` to end the reservation
    public void reserveFor(@Nullable ConsumerShare share) {
        if (share != null) {
            share.waiting = false;
        }
        reservedFor = share;
    }

    /// The window for auto-ack consumers. They wait while the channel is at its limit, but do not
    /// count toward it.
    public DeliveryWindow autoAckWindow() {
        return autoAckWindow;
    }

    private final class AutoAckWindow implements DeliveryWindow {
        @Override
        public boolean tryAcquire(int bytes) {
            return !mustWait() && connection.tryAcquire(bytes);
        }

        @Override
        public boolean hasCapacity() {
            return !mustWait() && connection.hasCapacity();
        }

        /// Whether the channel is at its limit. If so, registers for a wakeup.
        private boolean mustWait() {
            if (!isFull()) {
                return false;
            }
            hasWaiters.set(true);
            return isFull();
        }

        @Override
        public void release(int bytes) {
            connection.release(bytes);
        }
    }

    private boolean isFull() {
        int max = limit;
        return max != 0 && unacked.get() >= max;
    }

    private boolean acquire() {
        int current = unacked.get();
        while (canAcquire(current)) {
            if (unacked.compareAndSet(current, current + 1)) {
                updateNodeCount(current, current + 1);
                return true;
            }
            current = unacked.get();
        }
        return false;
    }

    /// Whether the node is at its unacked limit and this channel has used its guaranteed minimum.
    private boolean exceedsNodeLimit(int current) {
        return current >= STEP
                && (current >= MIN_PER_CHANNEL ? nodeLimit.isFull() : nodeLimit.isOverdrawn());
    }

    /// Whether the node has memory for another unacked message of `basic.get`. Event loop only.
    public boolean mayFetch() {
        return !exceedsNodeLimit(fetched);
    }

    /// Counts unacked messages of `basic.get`, to which the prefetch count does not apply. Event loop only.
    public void countFetched(int change) {
        updateNodeCount(fetched, fetched + change);
        fetched += change;
    }

    private void adjust(int deliveries) {
        int before = unacked.getAndAdd(deliveries);
        updateNodeCount(before, before + deliveries);
    }

    /// Each thread reports its own change, so the total is correct in any order.
    private void updateNodeCount(int before, int after) {
        long steps = steps(after) - steps(before);
        if (steps != 0) {
            nodeLimit.add(steps * STEP * DELIVERY_BYTES);
        }
    }

    private static long steps(int deliveries) {
        return Math.max(0, deliveries) / STEP;
    }

    /// Closes the window. It grants no more capacity and returns its count to the node limit.
    public void close() {
        int before = unacked.getAndSet(CLOSED);
        nodeLimit.cancel(onNodeRoom);
        updateNodeCount(before, 0);
        updateNodeCount(fetched, 0);
        fetched = CLOSED;
    }

    @Override
    public void release(int bytes) {
        adjust(-1);
        connection.release(bytes);
        wakeWaiters();
    }

    /// Lets the consumers that were denied capacity retry.
    private void wakeWaiters() {
        if (hasWaiters.compareAndSet(true, false)) {
            connection.wakeWaiters();
        }
    }

    /// @return whether a consumer waits for the freed capacity
    public boolean onSettled(int deliveries) {
        adjust(-deliveries);
        if (hasWaiters.get() && exceedsNodeLimit(unacked.get())) {
            // Wait for the node limit, so that consumers do not retry on every ack.
            nodeLimit.whenRoom(onNodeRoom, 0);
            if (exceedsNodeLimit(unacked.get())) {
                return false;
            }
        }
        return hasWaiters.compareAndSet(true, false);
    }

    /// @param max the global prefetch count, or 0 for no limit
    /// @return whether a consumer may be waiting for the added capacity
    public boolean limit(int max) {
        limit = max;
        return hasWaiters.compareAndSet(true, false);
    }

    public int limit() {
        return limit;
    }
}
