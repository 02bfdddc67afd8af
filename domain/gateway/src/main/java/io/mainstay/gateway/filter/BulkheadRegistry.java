package io.mainstay.gateway.filter;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// The bulkheads of this node: how many requests may be under way in each, and who waits for a place. Thread-safe; no call blocks.
public final class BulkheadRegistry {

    private static final class Bulkhead {
        private int inFlight;
        private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    }

    private final Map<String, Bulkhead> bulkheads = new ConcurrentHashMap<>();

    /// Asks for a place.
    ///
    /// @param maxConcurrent inside at once
    /// @param maxWaiting how many may wait
    /// @param waitMs at most
    /// @return whether there was one; who got one gives it back by [#release]. Completing it with
    ///     `false` ends the wait
    CompletableFuture<Boolean> acquire(String name, int maxConcurrent, int maxWaiting, long waitMs) {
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
            // Outside of the lock: whoever waits goes on within this call.
            if (next.complete(true)) {
                return;
            }
        }
    }
}
