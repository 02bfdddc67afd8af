package io.mainstay.head.amqp;

import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the size of a connection's deliveries that are not yet written to its socket. This bounds
/// the memory used by a client that does not read. Thread-safe.
final class ConnectionWindow implements DeliveryWindow {

    private final AtomicLong used = new AtomicLong();
    private final AtomicBoolean hasWaiters = new AtomicBoolean();
    private final Runnable onOpened;

    /// @param onOpened runs on any thread when capacity becomes available after a consumer was
    ///     denied
    ConnectionWindow(Runnable onOpened) {
        this.onOpened = onOpened;
    }

    static long cost(int bodyBytes) {
        return (long) bodyBytes + AmqpLimits.DELIVERY_OVERHEAD_BYTES;
    }

    /// Returns the [#cost] of the deliveries that are not written yet.
    long usedBytes() {
        return used.get();
    }

    @Override
    public boolean tryAcquire(int bytes) {
        if (acquire(bytes)) {
            return true;
        }
        // If capacity is freed between the two attempts, one of the two threads sees it.
        hasWaiters.set(true);
        return acquire(bytes);
    }

    /// One delivery may exceed the limit, so that a message larger than the window can still be
    /// delivered.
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

    /// Releases the [#cost] of deliveries that have been written.
    void onWritten(long cost) {
        if (used.addAndGet(-cost) < AmqpLimits.UNWRITTEN_BYTES / 2
                && hasWaiters.compareAndSet(true, false)) {
            wakeWaiters();
        }
    }

    /// Lets all waiting consumers retry.
    void wakeWaiters() {
        onOpened.run();
    }
}
