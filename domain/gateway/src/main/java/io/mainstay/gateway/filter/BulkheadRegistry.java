package io.mainstay.gateway.filter;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Tracks this node's bulkheads: the in-flight requests of each, and the requests that wait for a
/// permit. Thread-safe; no call blocks.
public final class BulkheadRegistry {

    private static final class Bulkhead {
        private int inFlight;
        private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    }

    private final Map<String, Bulkhead> bulkheads = new ConcurrentHashMap<>();

    /// Requests a permit.
    ///
    /// @param maxConcurrent the maximum number of in-flight requests
    /// @param maxWaiting the maximum number of waiting requests
    /// @param waitMs the maximum time to wait
    /// @return whether a permit was granted, which the holder must return with [#release].
    ///     Completing the future with `false` cancels the wait
    CompletableFuture<Boolean> acquire(
            String name, int maxConcurrent, int maxWaiting, long waitMs) {
        Bulkhead bulkhead = bulkheads.computeIfAbsent(name, _ -> new Bulkhead());
        CompletableFuture<Boolean> permit = new CompletableFuture<>();
        synchronized (bulkhead) {
            if (bulkhead.inFlight < maxConcurrent) {
                bulkhead.inFlight++;
                return CompletableFuture.completedFuture(true);
            }
            bulkhead.waiting.removeIf(CompletableFuture::isDone);
            if (bulkhead.waiting.size() >= maxWaiting || waitMs == 0) {
                return CompletableFuture.completedFuture(false);
            }
            bulkhead.waiting.add(permit);
        }
        return permit.completeOnTimeout(false, waitMs, TimeUnit.MILLISECONDS);
    }

    void release(String name) {
        Bulkhead bulkhead = bulkheads.get(name);
        if (bulkhead == null) {
            return;
        }
        while (true) {
            CompletableFuture<Boolean> next;
            synchronized (bulkhead) {
                next = bulkhead.waiting.poll();
                if (next == null) {
                    bulkhead.inFlight--;
                    return;
                }
            }
            // Complete outside the lock: the waiting request resumes within this call.
            if (next.complete(true)) {
                return;
            }
        }
    }
}
