package io.mainstay.transactions.service;

import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Tracks the callers that wait for a transaction to end. Thread-safe.
final class TransactionWaiters {

    private record Waiter(long deadlineNanos, Consumer<Optional<GlobalTransaction>> done) {}

    private final Clock clock;
    private final Function<String, @Nullable GlobalTransaction> find;
    private final Map<String, List<Waiter>> byGid = new ConcurrentHashMap<>();

    TransactionWaiters(Clock clock, Function<String, @Nullable GlobalTransaction> find) {
        this.clock = clock;
        this.find = find;
    }

    void add(String gid, Duration timeout, Consumer<Optional<GlobalTransaction>> done) {
        Waiter waiter = new Waiter(clock.nanoTime() + timeout.toNanos(), done);
        byGid.compute(
                gid,
                (_, existing) -> {
                    List<Waiter> all =
                            existing == null ? new ArrayList<>() : new ArrayList<>(existing);
                    all.add(waiter);
                    return all;
                });
        // The transaction may have ended before the waiter was added.
        GlobalTransaction current = find.apply(gid);
        if (current == null || shouldNotify(current)) {
            notifyWaiters(gid, current);
        }
    }

    private static boolean shouldNotify(GlobalTransaction transaction) {
        return transaction.hasEnded() || transaction.isAwaitingRetry();
    }

    void onChange(GlobalTransaction transaction) {
        if (!byGid.isEmpty() && shouldNotify(transaction)) {
            notifyWaiters(transaction.gid(), transaction);
        }
    }

    private void notifyWaiters(String gid, @Nullable GlobalTransaction current) {
        List<Waiter> waiters = byGid.remove(gid);
        if (waiters != null) {
            waiters.forEach(waiter -> waiter.done().accept(Optional.ofNullable(current)));
        }
    }

    /// Notifies the waiters whose timeout has expired.
    void tick() {
        if (byGid.isEmpty()) {
            return;
        }
        long current = clock.nanoTime();
        byGid.forEach(
                (gid, waiters) -> {
                    if (waiters.stream()
                            .anyMatch(waiter -> waiter.deadlineNanos() - current <= 0)) {
                        notifyWaiters(gid, find.apply(gid));
                    }
                });
    }
}
