package io.mainstay.transactions.service;

import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.Transactions.Totals;

import java.util.Collection;
import java.util.concurrent.atomic.LongAdder;

/// Figures of all transactions of a node. Those that need a look at each are made once a second at most. Thread-safe.
final class Counts {

    private static final long FRESH_NANOS = 1_000_000_000L;

    private record Made(long atNanos, Totals totals, long openBytes) {}

    private final Clock clock;
    private final Collection<TransactionGroup> groups;
    private final LongAdder succeeded = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile Made made;

    Counts(Clock clock, Collection<TransactionGroup> groups) {
        this.clock = clock;
        this.groups = groups;
        this.made =
                new Made(clock.nanoTime() - FRESH_NANOS, new Totals(0, 0, 0, 0, 0, 0, 0, 0, 0), 0);
    }

    void changed(GlobalTransaction transaction) {
        if (transaction.hasEnded()) {
            (transaction.status() == Status.SUCCEEDED ? succeeded : failed).increment();
        }
    }

    Totals now() {
        return fresh().totals();
    }

    /// Payloads and what else open transactions take, about.
    long openBytes() {
        return fresh().openBytes();
    }

    private Made fresh() {
        Made last = made;
        long now = clock.nanoTime();
        if (now - last.atNanos() < FRESH_NANOS) {
            return last;
        }
        Made next = make(now);
        made = next;
        return next;
    }

    private Made make(long atNanos) {
        long open = 0;
        long heldUp = 0;
        long parked = 0;
        long oldest = Long.MAX_VALUE;
        long kept = 0;
        long bytes = 0;
        long calls = 0;
        long unanswered = 0;
        for (TransactionGroup group : groups) {
            calls += group.calls().answered();
            unanswered += group.calls().unanswered();
            kept += group.kept();
            for (GlobalTransaction each : group.view().open()) {
                open++;
                heldUp += each.isHeldUp() ? 1 : 0;
                parked += each.isParked() ? 1 : 0;
                oldest = Math.min(oldest, each.createdMs());
                bytes += each.bytes();
            }
        }
        long oldestMs = open == 0 ? 0 : Math.max(0, clock.wallMs() - oldest);
        return new Made(
                atNanos,
                new Totals(
                        open,
                        heldUp,
                        parked,
                        oldestMs,
                        kept,
                        succeeded.sum(),
                        failed.sum(),
                        calls,
                        unanswered),
                bytes);
    }
}
