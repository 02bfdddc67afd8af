package io.mainstay.head.amqp;

import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// What a channel's consumers may have unsettled together (`basic.qos` with `global`), within what their connection may have unwritten and the node in hand.
/// Thread-safe.
final class ChannelWindow implements DeliveryWindow {

    /// Of a channel that has ended: whatever is settled behind that, it stays below 0.
    private static final int CLOSED = Integer.MIN_VALUE / 2;

    private final ConnectionWindow connection;
    private final NodeUnackedLimit nodeLimit;
    private final AtomicInteger unacked = new AtomicInteger();
    private final AtomicBoolean hasWaiters = new AtomicBoolean();
    private final DeliveryWindow autoAckWindow = new AutoAckWindow();

    /// 0: no limit.
    private volatile int limit;

    /// Whose turn it is to take what room there is; `null`: that of all.
    private volatile @Nullable ConsumerShare reservedFor;

    ChannelWindow(ConnectionWindow connection, NodeUnackedLimit nodeLimit) {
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

    /// Room that comes between this and the next try is seen by one of the two sides.
    private void registerWaiter() {
        hasWaiters.set(true);
        if (nodeLimit.isFull()) {
            nodeLimit.addWaiter(this);
        }
    }

    /// The window as one consumer sees it: others do not take the room while it [has its
    /// turn][#reserveFor].
    final class ConsumerShare implements DeliveryWindow {

        /// There was no room for it since it took some, or had its turn.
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

        boolean isWaiting() {
            return waiting;
        }
    }

    ConsumerShare newShare() {
        return new ConsumerShare();
    }

    /// Nobody else takes room from here on. Whoever ends that tells all others: they may have tried
    /// meanwhile.
    ///
    /// @param share `null`: everybody may
    void reserveFor(@Nullable ConsumerShare share) {
        if (share != null) {
            share.waiting = false;
        }
        reservedFor = share;
    }

    /// For consumers that do not acknowledge: they wait while the channel holds its most, and add nothing to it.
    DeliveryWindow autoAckWindow() {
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

        /// Whether the channel holds its most.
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

    /// Whether the node has too many in hand and this channel its share.
    private boolean exceedsNodeLimit(int current) {
        return current >= NodeUnackedLimit.MIN_PER_CHANNEL && nodeLimit.isFull();
    }

    private void adjust(int deliveries) {
        int before = unacked.getAndAdd(deliveries);
        updateNodeCount(before, before + deliveries);
    }

    /// Each change is counted by who made it, so all of them add up whatever their order.
    private void updateNodeCount(int before, int after) {
        long steps = steps(after) - steps(before);
        if (steps != 0) {
            nodeLimit.add(steps * NodeUnackedLimit.STEP);
        }
    }

    private static long steps(int deliveries) {
        return Math.max(0, deliveries) / NodeUnackedLimit.STEP;
    }

    /// The channel ends: it gets nothing more, and what it has goes back.
    void close() {
        int before = unacked.getAndSet(CLOSED);
        nodeLimit.removeWaiter(this);
        updateNodeCount(before, 0);
    }

    @Override
    public void release(int bytes) {
        adjust(-1);
        connection.release(bytes);
        wakeWaiters();
    }

    /// There is room again: whoever was refused tries again.
    void wakeWaiters() {
        if (hasWaiters.compareAndSet(true, false)) {
            connection.wakeWaiters();
        }
    }

    /// @return whether somebody waits for the room that this made
    boolean onSettled(int deliveries) {
        adjust(-deliveries);
        if (hasWaiters.get() && exceedsNodeLimit(unacked.get())) {
            // Its consumers need not ask with each acknowledgement.
            nodeLimit.addWaiter(this);
            if (exceedsNodeLimit(unacked.get())) {
                return false;
            }
        }
        return hasWaiters.compareAndSet(true, false);
    }

    /// @param max 0: no limit
    /// @return whether somebody may wait for the room that this made
    boolean limit(int max) {
        limit = max;
        return hasWaiters.compareAndSet(true, false);
    }

    int limit() {
        return limit;
    }
}
