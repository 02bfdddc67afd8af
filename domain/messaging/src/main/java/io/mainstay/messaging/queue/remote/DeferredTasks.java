package io.mainstay.messaging.queue.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// What cannot be done yet, and is tried again for a while. On one executor only.
final class DeferredTasks {

    /// A node that leads queues hears of new ones within milliseconds.
    private static final long TIMEOUT_MS = 10_000;

    private final LongSupplier nowMs;
    private final List<Attempt> attempts = new ArrayList<>();

    private record Attempt(BooleanSupplier work, Runnable onTimeout, long sinceMs) {}

    /// @param nowMs monotonic
    DeferredTasks(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /// @param work returns whether there is nothing more to do
    /// @param onTimeout runs when that has been false for too long
    void runOrDefer(BooleanSupplier work, Runnable onTimeout) {
        if (!work.getAsBoolean()) {
            attempts.add(new Attempt(work, onTimeout, nowMs.getAsLong()));
        }
    }

    boolean isEmpty() {
        return attempts.isEmpty();
    }

    void retryAll() {
        long cutoffMs = nowMs.getAsLong() - TIMEOUT_MS;
        attempts.removeIf(
                attempt -> {
                    if (attempt.work.getAsBoolean()) {
                        return true;
                    }
                    if (attempt.sinceMs <= cutoffMs) {
                        attempt.onTimeout.run();
                    }
                    return attempt.sinceMs <= cutoffMs;
                });
    }
}
