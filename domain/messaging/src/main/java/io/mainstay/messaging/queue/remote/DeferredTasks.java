package io.mainstay.messaging.queue.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Retries tasks that cannot complete yet, until a timeout. Confined to one executor.
final class DeferredTasks {

    /// Generous: a leader normally learns of new queues within milliseconds.
    private static final long TIMEOUT_MS = 10_000;

    private final LongSupplier nowMs;
    private final List<Attempt> attempts = new ArrayList<>();

    private record Attempt(BooleanSupplier work, Runnable onTimeout, long deadlineMs) {}

    /// @param nowMs monotonic time
    DeferredTasks(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /// @param work returns true when it is complete
    /// @param onTimeout runs if `work` has not completed within the timeout
    void runOrDefer(BooleanSupplier work, Runnable onTimeout) {
        runOrDefer(work, onTimeout, TIMEOUT_MS);
    }

    void runOrDefer(BooleanSupplier work, Runnable onTimeout, long timeoutMs) {
        if (!work.getAsBoolean()) {
            attempts.add(new Attempt(work, onTimeout, nowMs.getAsLong() + timeoutMs));
        }
    }

    boolean isEmpty() {
        return attempts.isEmpty();
    }

    void retryAll() {
        long now = nowMs.getAsLong();
        attempts.removeIf(
                attempt -> {
                    if (attempt.work.getAsBoolean()) {
                        return true;
                    }
                    if (attempt.deadlineMs <= now) {
                        attempt.onTimeout.run();
                    }
                    return attempt.deadlineMs <= now;
                });
    }
}
