package io.mainstay.rocketmq.broker;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/// Bounds the large reads of all clients that are decoded or being sent. One message can wake any number of polls, and each makes several copies of it. Thread-safe.
final class LargeReadBudget {
    /// Smaller reads are not counted.
    static final int MIN_BYTES = 128 << 10;

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 24;

    private final Executor executor;
    private final Queue<Waiter> waiters = new ArrayDeque<>();
    private long usedBytes;

    private record Waiter(int bytes, Runnable retry) {}

    LargeReadBudget(Executor executor) {
        this.executor = executor;
    }

    /// @param retry runs later if the result is false. The caller drops what it has read
    synchronized boolean tryAcquire(int bytes, Runnable retry) {
        if (usedBytes >= MAX_BYTES) {
            waiters.add(new Waiter(bytes, retry));
            return false;
        }
        usedBytes += bytes;
        return true;
    }

    synchronized void release(int bytes) {
        usedBytes -= bytes;
        wakeWaiters();
    }

    /// Also called periodically, because a waiter may not use its turn.
    synchronized void wakeWaiters() {
        long room = MAX_BYTES - usedBytes;
        while (room > 0 && waiters.poll() instanceof Waiter next) {
            room -= next.bytes;
            executor.execute(next.retry);
        }
    }
}
