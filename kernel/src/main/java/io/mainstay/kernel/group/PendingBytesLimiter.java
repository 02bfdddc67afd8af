package io.mainstay.kernel.group;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Bytes of commands that wait or are under way, and who waits until they are fewer. Thread-safe.
///
/// From half of the most on there is no room for anybody who asks, until it is a quarter again: so those who waited come before those who did not.
final class PendingBytesLimiter {

    private final long max;
    private final AtomicLong bytes = new AtomicLong();

    /// In the order in which they asked. Guarded by itself.
    private final Set<Runnable> waiters = new LinkedHashSet<>();

    private volatile boolean throttled;

    PendingBytesLimiter(long max) {
        this.max = max;
    }

    long max() {
        return max;
    }

    /// False if that would be more than the most.
    boolean tryAcquire(int amount) {
        if (bytes.addAndGet(amount) <= max) {
            return true;
        }
        release(amount);
        return false;
    }

    void release(int amount) {
        if (bytes.addAndGet(-amount) <= max / 4 && throttled) {
            notifyWaiters();
        }
    }

    /// See [CommandBatcher#hasCapacity].
    boolean hasCapacity(Runnable onCapacity) {
        if (!throttled && bytes.get() <= max / 2) {
            return true;
        }
        synchronized (waiters) {
            // Before the look: who gives bytes back after it finds that somebody waits.
            throttled = true;
            if (bytes.get() > max / 4) {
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
