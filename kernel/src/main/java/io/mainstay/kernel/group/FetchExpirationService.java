package io.mainstay.kernel.group;

import io.mainstay.platform.Clock;

import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.raft.ExpirationService;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Ends what the engine parks: fetches that wait for news. The engine waits for its own commits with the largest time there is; such a wait
/// is not kept here.
///
/// Waits of one length end together, whatever raft group they are of, at multiples of that length: nodes where nothing happens wake each other a few times a second, and not for
/// each of their groups. So a wait lasts between a quarter and five quarters of what was asked for. Driver thread only.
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
            long length = TimeUnit.MILLISECONDS.toNanos(Math.max(1, timeoutMs));
            long min = clock.nanoTime() + length / 4;
            long deadline = min + length - Math.floorMod(min, length);
            waiting.add(new Waiting(deadline, sequence++, future));
        }
        return future;
    }

    /// Ends what is due; returns the nanoseconds until the next is.
    long expire() {
        long now = clock.nanoTime();
        for (Waiting first = waiting.peek(); first != null; first = waiting.peek()) {
            if (!first.future.isDone()) {
                if (first.deadline > now) {
                    return first.deadline - now;
                }
                first.future.completeExceptionally(new TimeoutException("no new data before the fetch timeout"));
            }
            waiting.remove();
        }
        return Long.MAX_VALUE;
    }

    private record Waiting(long deadline, long sequence, CompletableFuture<?> future) {}
}
