package io.mainstay.kernel.group;

import io.mainstay.common.memory.MemoryPool;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the bytes of queued and in-flight commands, and notifies waiters when there is capacity
/// again. Thread-safe.
///
/// Backpressure has hysteresis: it starts above half of the limit and applies to all callers until
/// usage falls to a quarter. So waiting callers are served before new ones. It also applies while
/// [#isShortOfMemory].
public final class PendingBytesLimiter {

    private final long max;
    private final MemoryPool memory;
    private final AtomicLong bytes = new AtomicLong();

    /// Waiters in arrival order. Guarded by itself.
    private final Set<Runnable> waiters = new LinkedHashSet<>();

    private volatile boolean throttled;

    /// @param memory counts the bytes; see [#isShortOfMemory]
    public PendingBytesLimiter(long max, MemoryPool memory) {
        this.memory = memory;
        this.max = max;
    }

    public long max() {
        return max;
    }

    /// Reserves bytes; returns false if that would exceed the limit.
    public boolean tryAcquire(int amount) {
        if (count(amount) <= max) {
            return true;
        }
        release(amount);
        return false;
    }

    private long count(int amount) {
        long after = bytes.addAndGet(amount);
        memory.resize(after - amount, after);
        return after;
    }

    /// Whether the pool is full, and these commands take more than one that is in flight and one that waits.
    public boolean isShortOfMemory() {
        return bytes.get() > 2L * Proposal.MAX_BYTES && memory.isFull();
    }

    public void release(int amount) {
        if (count(-amount) <= max / 4 && throttled && !isShortOfMemory()) {
            notifyWaiters();
        }
    }

    /// See [io.mainstay.kernel.group.CommandBatcher#hasCapacity].
    public boolean hasCapacity(Runnable onCapacity) {
        if (!throttled && bytes.get() <= max / 2 && !isShortOfMemory()) {
            return true;
        }
        synchronized (waiters) {
            // Set the flag before the check, so that a concurrent release sees that there is a
            // waiter.
            throttled = true;
            if (bytes.get() > max / 4 || isShortOfMemory()) {
                waiters.add(onCapacity);
                return false;
            }
        }
        notifyWaiters();
        return true;
    }

    private void notifyWaiters() {
        List<Runnable> due;
        synchronized (waiters) {
            throttled = false;
            due = List.copyOf(waiters);
            waiters.clear();
        }
        due.forEach(Runnable::run);
    }
}
