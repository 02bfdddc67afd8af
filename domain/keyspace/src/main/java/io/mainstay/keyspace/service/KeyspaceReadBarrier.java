package io.mainstay.keyspace.service;

import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Waits until this node has a replica that includes every acknowledged write. Outlasts an election,
/// as a write does. One read index is in flight, for all who waited when it began. Thread-safe.
final class KeyspaceReadBarrier {
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Waiter(long deadline, Consumer<Boolean> done) {}

    private final Supplier<@Nullable KeyspaceReplica> replicas;
    private final Clock clock;

    // Guarded by this object. A round's waiters are older than those in `next`.
    private ArrayDeque<Waiter> next = new ArrayDeque<>();
    private @Nullable ArrayDeque<Waiter> round;

    /// @param replicas returns null while no replica serves
    KeyspaceReadBarrier(Supplier<@Nullable KeyspaceReplica> replicas, Clock clock) {
        this.replicas = replicas;
        this.clock = clock;
    }

    /// Calls `done` once, on any thread; with false after the timeout.
    void await(Consumer<Boolean> done) {
        synchronized (this) {
            next.add(new Waiter(clock.nanoTime() + TIMEOUT_NANOS, done));
        }
        startRound();
    }

    synchronized boolean hasWaiters() {
        return !next.isEmpty();
    }

    private void startRound() {
        KeyspaceReplica replica = replicas.get();
        ArrayDeque<Waiter> started;
        synchronized (this) {
            if (replica == null || round != null || next.isEmpty()) {
                return;
            }
            started = next;
            round = started;
            next = new ArrayDeque<>();
        }
        replica.group.awaitReadable(() -> onReadable(started), _ -> onFailed(started));
    }

    private void onReadable(ArrayDeque<Waiter> waiters) {
        synchronized (this) {
            round = null;
        }
        waiters.forEach(waiter -> waiter.done.accept(true));
        startRound();
    }

    /// Leaves the retry to the next tick, since a fenced group fails at once.
    private synchronized void onFailed(ArrayDeque<Waiter> waiters) {
        round = null;
        waiters.addAll(next);
        next = waiters;
    }

    void tick() {
        List<Waiter> expired = new ArrayList<>();
        synchronized (this) {
            if (round != null) {
                moveExpired(round, expired);
            }
            moveExpired(next, expired);
        }
        expired.forEach(waiter -> waiter.done.accept(false));
        startRound();
    }

    private void moveExpired(ArrayDeque<Waiter> from, List<Waiter> to) {
        while (!from.isEmpty() && clock.nanoTime() - from.element().deadline >= 0) {
            to.add(from.remove());
        }
    }
}
