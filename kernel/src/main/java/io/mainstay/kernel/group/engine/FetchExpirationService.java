package io.mainstay.kernel.group.engine;

import io.mainstay.platform.Clock;

import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.raft.ExpirationService;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Times out the long-poll fetches that the raft engine holds until there is new data. The engine's
/// waits for its own commits have an infinite timeout and are not tracked.
///
/// Timeouts of equal length expire together across all raft groups, at multiples of that length.
/// Idle nodes therefore wake each other a few times per second in total, not per group. A wait
/// lasts between 0.25 and 1.25 times the requested timeout. Confined to the driver thread.
final class FetchExpirationService implements ExpirationService {

    private final Clock clock;
    private final PriorityQueue<Waiting> waiting =
            new PriorityQueue<>(
                    Comparator.comparingLong(Waiting::deadline)
                            .thenComparingLong(Waiting::sequence));
    private long sequence;

    FetchExpirationService(Clock clock) {
        this.clock = clock;
    }

    @Override
    public <T> CompletableFuture<T> failAfter(long timeoutMs) {
        CompletableFuture<T> future = new CompletableFuture<>();
        if (timeoutMs < Integer.MAX_VALUE) {
            waiting.add(new Waiting(deadline(clock.nanoTime(), timeoutMs), sequence++, future));
        }
        return future;
    }

    static long deadline(long now, long timeoutMs) {
        long length = TimeUnit.MILLISECONDS.toNanos(Math.max(1, timeoutMs));
        long min = now + length / 4;
        return min + length - Math.floorMod(min, length);
    }

    /// Expires the waits that are due; returns the nanoseconds until the next one.
    long expire() {
        long now = clock.nanoTime();
        for (Waiting first = waiting.peek(); first != null; first = waiting.peek()) {
            if (!first.future.isDone()) {
                if (first.deadline > now) {
                    return first.deadline - now;
                }
                first.expire();
            }
            waiting.remove();
        }
        return Long.MAX_VALUE;
    }

    void expireAll() {
        while (!waiting.isEmpty()) {
            waiting.remove().expire();
        }
    }

    private record Waiting(long deadline, long sequence, CompletableFuture<?> future) {
        void expire() {
            future.completeExceptionally(
                    new TimeoutException("no new data before the fetch timeout"));
        }
    }
}
