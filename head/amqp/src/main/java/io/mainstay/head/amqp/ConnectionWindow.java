package io.mainstay.head.amqp;

import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the deliveries of a connection that are not written to its socket: a client that does not read costs no memory beyond it. Thread-safe.
final class ConnectionWindow implements DeliveryWindow {

    private final AtomicLong used = new AtomicLong();
    private final AtomicBoolean hasWaiters = new AtomicBoolean();
    private final Runnable onOpened;

    /// @param onOpened runs on any thread when there is room again after somebody was refused
    ConnectionWindow(Runnable onOpened) {
        this.onOpened = onOpened;
    }

    static long cost(int bodyBytes) {
        return (long) bodyBytes + AmqpLimits.DELIVERY_OVERHEAD_BYTES;
    }

    @Override
    public boolean tryAcquire(int bytes) {
        if (acquire(bytes)) {
            return true;
        }
        // Room that comes between these two tries is seen by one of the two sides.
        hasWaiters.set(true);
        return acquire(bytes);
    }

    /// One delivery may overshoot: a message that is larger than the window must pass as well.
    private boolean acquire(int bytes) {
        long current = used.get();
        while (current < AmqpLimits.UNWRITTEN_BYTES) {
            if (used.compareAndSet(current, current + cost(bytes))) {
                return true;
            }
            current = used.get();
        }
        return false;
    }

    @Override
    public boolean hasCapacity() {
        if (used.get() < AmqpLimits.UNWRITTEN_BYTES) {
            return true;
        }
        hasWaiters.set(true);
        return used.get() < AmqpLimits.UNWRITTEN_BYTES;
    }

    @Override
    public void release(int bytes) {
        onWritten(cost(bytes));
    }

    /// Deliveries of that [#cost] are written.
    void onWritten(long cost) {
        if (used.addAndGet(-cost) < AmqpLimits.UNWRITTEN_BYTES / 2
                && hasWaiters.compareAndSet(true, false)) {
            wakeWaiters();
        }
    }

    /// Lets everybody try again.
    void wakeWaiters() {
        onOpened.run();
    }
}
