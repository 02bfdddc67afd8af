package io.mainstay.access.service;

import io.mainstay.platform.Threads;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs password hashing off the event loops, with a bounded queue. At most two hashes run at a
/// time, so a flood of wrong passwords uses neither all cores nor more than 40 MB. Thread-safe.
final class PasswordHashExecutor {

    static final int MAX_WAITING = 128;
    private static final int MAX_RUNNING = 2;

    private final Threads threads;
    private final Semaphore running = new Semaphore(MAX_RUNNING);
    private final AtomicInteger waiting = new AtomicInteger();

    PasswordHashExecutor(Threads threads) {
        this.threads = threads;
    }

    /// Queues `task`. Returns false, without running it, if the queue is full.
    boolean submit(Runnable task) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            return false;
        }
        threads.startVirtual(
                "password-hash",
                () -> {
                    running.acquireUninterruptibly();
                    try {
                        task.run();
                    } finally {
                        running.release();
                        waiting.decrementAndGet();
                    }
                });
        return true;
    }
}
