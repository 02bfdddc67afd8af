package io.mainstay.messaging.queue.leader;

import java.util.concurrent.atomic.AtomicInteger;

/// Runs an action when everything that it waits for is done: the one thing that it was made for, and what was added meanwhile. Any thread.
public final class CompletionCountdown {

    private final AtomicInteger remaining = new AtomicInteger(1);
    private final Runnable whenDone;

    public CompletionCountdown(Runnable whenDone) {
        this.whenDone = whenDone;
    }

    /// Waits for one thing more; to be called before the last other one is done.
    ///
    /// @return to be run once, when it is done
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
