package io.mainstay.topics.service;

import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Completes futures after a delay, with the resolution of [ServiceRuntime#TICK]. Thread-safe.
final class DelayScheduler {
    private record Deadline(long nanos, long sequence) {}

    private final Clock clock;
    private final AtomicLong sequence = new AtomicLong();
    private final ConcurrentSkipListMap<Deadline, CompletableFuture<Void>> pending =
            new ConcurrentSkipListMap<>(
                    Comparator.comparingLong(Deadline::nanos)
                            .thenComparingLong(Deadline::sequence));

    DelayScheduler(Clock clock, ServiceRuntime runtime) {
        this.clock = clock;
        runtime.every(ServiceRuntime.TICK, this::tick);
    }

    /// Returns a future that completes on the timer thread, unless the caller completes it earlier.
    CompletableFuture<Void> after(long delayMs) {
        Deadline deadline =
                new Deadline(
                        clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs),
                        sequence.incrementAndGet());
        CompletableFuture<Void> due = new CompletableFuture<>();
        pending.put(deadline, due);
        var _ = due.thenRun(() -> pending.remove(deadline));
        return due;
    }

    private void tick() {
        List.copyOf(pending.headMap(new Deadline(clock.nanoTime(), Long.MAX_VALUE)).values())
                .forEach(due -> due.complete(null));
    }
}
