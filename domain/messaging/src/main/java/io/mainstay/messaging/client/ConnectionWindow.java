package io.mainstay.messaging.client;

import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the size of a connection's deliveries that are not yet written to its socket. This bounds
/// the memory used by a client that does not read. Thread-safe.
public final class ConnectionWindow implements DeliveryWindow {

    public static final long MAX_BYTES = 4L << 20;

    /// Bytes counted for a delivery in addition to its body.
    private static final int DELIVERY_OVERHEAD_BYTES = 128;

    private final AtomicLong used = new AtomicLong();
    private final AtomicBoolean hasWaiters = new AtomicBoolean();
    private final Runnable onOpened;
    private volatile long maxBytes = MAX_BYTES;

    /// @param onOpened runs on any thread when capacity becomes available after a consumer was
    ///     denied
    public ConnectionWindow(Runnable onOpened) {
        this.onOpened = onOpened;
    }

    /// Changes the limit. Consumers that wait already retry after the next write.
    public void limit(long bytes) {
        maxBytes = bytes;
    }

    public static long cost(int bodyBytes) {
        return (long) bodyBytes + DELIVERY_OVERHEAD_BYTES;
    }

    /// Returns the [#cost] of the deliveries that are not written yet.
    public long usedBytes() {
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
        while (current < maxBytes) {
            if (used.compareAndSet(current, current + cost(bytes))) {
                return true;
            }
            current = used.get();
        }
        return false;
    }

    @Override
    public boolean hasCapacity() {
        if (used.get() < maxBytes) {
            return true;
        }
        hasWaiters.set(true);
        return used.get() < maxBytes;
    }

    @Override
    public void release(int bytes) {
        onWritten(cost(bytes));
    }

    /// Counts output beyond the [#cost] that a delivery has acquired, such as its properties.
    void add(int bytes) {
        used.addAndGet(bytes);
    }

    /// Releases the [#cost] of deliveries that have been written.
    public void onWritten(long cost) {
        if (used.addAndGet(-cost) < maxBytes / 2 && hasWaiters.compareAndSet(true, false)) {
            wakeWaiters();
        }
    }

    /// Lets all waiting consumers retry.
    void wakeWaiters() {
        onOpened.run();
    }
}
