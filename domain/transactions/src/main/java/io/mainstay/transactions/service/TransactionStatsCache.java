package io.mainstay.transactions.service;

import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Stats;
import io.mainstay.transactions.api.TransactionStatus;

import java.util.Collection;
import java.util.concurrent.atomic.LongAdder;

/// Statistics for all transactions on this node. Values that need a full scan are recomputed at
/// most once per second. Thread-safe.
final class TransactionStatsCache {

    private static final long MAX_AGE_NANOS = 1_000_000_000L;

    private record Sample(long atNanos, Stats values, long openBytes) {}

    private final Clock clock;
    private final Collection<TransactionGroup> groups;
    private final LongAdder succeeded = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile Sample sample;

    TransactionStatsCache(Clock clock, Collection<TransactionGroup> groups) {
        this.clock = clock;
        this.groups = groups;
        this.sample =
                new Sample(
                        clock.nanoTime() - MAX_AGE_NANOS, new Stats(0, 0, 0, 0, 0, 0, 0, 0, 0), 0);
    }

    void onChange(GlobalTransaction transaction) {
        if (transaction.hasEnded()) {
            (transaction.status() == TransactionStatus.SUCCEEDED ? succeeded : failed).increment();
        }
    }

    Stats stats() {
        return currentSample().values();
    }

    /// Returns the approximate heap size of the open transactions, including their payloads.
    long openBytes() {
        return currentSample().openBytes();
    }

    private Sample currentSample() {
        Sample last = sample;
        long now = clock.nanoTime();
        if (now - last.atNanos() < MAX_AGE_NANOS) {
            return last;
        }
        Sample next = computeSample(now);
        sample = next;
        return next;
    }

    private Sample computeSample(long atNanos) {
        long open = 0;
        long stalled = 0;
        long parked = 0;
        long oldest = Long.MAX_VALUE;
        long retained = 0;
        long bytes = 0;
        long withResult = 0;
        long withoutResult = 0;
        for (TransactionGroup group : groups) {
            withResult += group.calls().withResultCount();
            withoutResult += group.calls().withoutResultCount();
            retained += group.retainedCount();
            for (GlobalTransaction each : group.view().open()) {
                open++;
                stalled += each.isStalled() ? 1 : 0;
                parked += each.isParked() ? 1 : 0;
                oldest = Math.min(oldest, each.createdMs());
                bytes += each.estimatedBytes();
            }
        }
        long oldestMs = open == 0 ? 0 : Math.max(0, clock.wallMs() - oldest);
        return new Sample(
                atNanos,
                new Stats(
                        open,
                        stalled,
                        parked,
                        oldestMs,
                        retained,
                        succeeded.sum(),
                        failed.sum(),
                        withResult,
                        withoutResult),
                bytes);
    }
}
