package io.mainstay.messaging.queue.leader;

import java.util.concurrent.atomic.AtomicInteger;

/// Runs an action when all tasks have completed: the initial one and any that were added later.
/// Thread-safe.
public final class CompletionCountdown {

    private final AtomicInteger remaining = new AtomicInteger(1);
    private final Runnable whenDone;

    public CompletionCountdown(Runnable whenDone) {
        this.whenDone = whenDone;
    }

    /// Adds a task. Must be called before the last of the other tasks completes.
    ///
    /// @return a callback to run once, when the task completes
    public Runnable addTask() {
        remaining.incrementAndGet();
        return this::countDown;
    }

    public void countDown() {
        if (remaining.decrementAndGet() == 0) {
            whenDone.run();
        }
    }
}
