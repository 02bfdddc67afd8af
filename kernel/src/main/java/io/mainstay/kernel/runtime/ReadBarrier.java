package io.mainstay.kernel.runtime;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Delays a read of local views until they include every acknowledged write. Thread-safe.
///
/// One read index is in flight, for all who waited when it was requested. Every wait has a timeout,
/// also at a replica that has its read index but does not apply entries. The owner calls [#tick].
public final class ReadBarrier {

    private static final Logger LOG = LoggerFactory.getLogger(ReadBarrier.class);

    /// The wait for a quorum. Below the three seconds after which a Nacos client times out.
    private static final long QUORUM_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    /// What a read does if no quorum confirms that the replica is current.
    public enum WithoutQuorum {
        /// Uses the local views after two seconds, if they were current at some time.
        SERVE_STALE(Duration.ofSeconds(2)),
        /// Fails after two seconds. A replica that has the confirmation may take longer to catch up.
        FAIL(Duration.ofSeconds(10)),
        /// Outlasts an election, as a write does, and then fails.
        RETRY(Duration.ofSeconds(10));

        private final Duration timeout;

        WithoutQuorum(Duration timeout) {
            this.timeout = timeout;
        }

        /// Returns the longest wait.
        public Duration timeout() {
            return timeout;
        }
    }

    public enum Freshness {
        /// The local views include every write that was acknowledged before the read.
        CURRENT,
        /// They were current at some time since the node started. Only for [WithoutQuorum#SERVE_STALE].
        STALE,
        /// They must not be used.
        UNAVAILABLE
    }

    private record Waiter(long sinceNanos, boolean isHandoff, Consumer<Freshness> done) {}

    private record Round(long startNanos, ArrayDeque<Waiter> waiters) {}

    private final WithoutQuorum policy;
    private final Supplier<@Nullable RaftGroup> replica;
    private final Clock clock;

    // Guarded by this object. A round's waiters are older than those in `next`.
    private ArrayDeque<Waiter> next = new ArrayDeque<>();
    private @Nullable Round round;

    /// The time at which a round last found no quorum, or null. Guarded by this object.
    private @Nullable Long noQuorumNanos;

    /// The start of the last successful round; valid if `hasCaughtUp`.
    private volatile long confirmedNanos;

    private volatile boolean hasCaughtUp;
    private volatile boolean lastFailed;

    /// @param replica returns null while this node has none that serves; reads then wait for one
    public ReadBarrier(WithoutQuorum policy, Supplier<@Nullable RaftGroup> replica, Clock clock) {
        this.policy = policy;
        this.replica = replica;
        this.clock = clock;
    }

    /// Calls `done` once, on any thread, which may be the group's apply thread. It must not block.
    public void await(Consumer<Freshness> done) {
        add(false, done);
    }

    /// Like [#await], for a callback that is as cheap as a [RaftGroup.Handoff].
    public void awaitHandoff(Consumer<Freshness> done) {
        add(true, done);
    }

    private void add(boolean isHandoff, Consumer<Freshness> done) {
        synchronized (this) {
            next.add(new Waiter(clock.nanoTime(), isHandoff, done));
        }
        startRound();
    }

    /// Completes with whether the views are current.
    public CompletableFuture<Boolean> awaitCurrent() {
        CompletableFuture<Boolean> isCurrent = new CompletableFuture<>();
        await(freshness -> isCurrent.complete(freshness == Freshness.CURRENT));
        return isCurrent;
    }

    /// Whether any read has found the views current.
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /// Whether the last attempt found no quorum, or timed out.
    public boolean hasFailed() {
        return lastFailed;
    }

    /// Whether the views are known to include every write that was acknowledged more than `maxAge` ago.
    public boolean isConfirmedWithin(Duration maxAge) {
        return hasCaughtUp && clock.nanoTime() - confirmedNanos < maxAge.toNanos();
    }

    /// Whether reads wait for a replica or for the next attempt.
    public synchronized boolean hasWaiters() {
        return !next.isEmpty();
    }

    private void startRound() {
        RaftGroup group = replica.get();
        Round started;
        boolean isHandoff = true;
        synchronized (this) {
            if (group == null || round != null || next.isEmpty()) {
                return;
            }
            started = new Round(clock.nanoTime(), next);
            for (Waiter waiter : next) {
                isHandoff &= waiter.isHandoff;
            }
            round = started;
            next = new ArrayDeque<>();
        }
        Runnable ready = () -> onRoundEnd(started, true);
        group.awaitReadable(
                isHandoff ? (RaftGroup.Handoff) ready::run : ready,
                _ -> onRoundEnd(started, false));
    }

    private void onRoundEnd(Round ended, boolean isCurrent) {
        synchronized (this) {
            if (round != ended) {
                return;
            }
            round = null;
            lastFailed = !isCurrent;
            if (isCurrent) {
                confirmedNanos = ended.startNanos;
                hasCaughtUp = true;
            } else if (policy == WithoutQuorum.RETRY) {
                // The next tick retries, since a fenced group fails at once.
                ended.waiters.addAll(next);
                next = ended.waiters;
                return;
            } else {
                noQuorumNanos = clock.nanoTime();
            }
        }
        complete(ended.waiters, isCurrent ? Freshness.CURRENT : withoutQuorum());
        startRound();
    }

    /// Ends the waits that have timed out, and retries a failed attempt.
    public void tick() {
        List<Waiter> expired = new ArrayList<>();
        synchronized (this) {
            if (round == null && next.isEmpty()) {
                return;
            }
            long now = clock.nanoTime();
            if (round != null) {
                moveExpired(round.waiters, now, expired);
                if (now - round.startNanos >= policy.timeout.toNanos()) {
                    // Later reads must not wait behind an attempt that may never end.
                    round = null;
                }
            }
            moveExpired(next, now, expired);
            if (!expired.isEmpty()) {
                lastFailed = true;
            }
        }
        if (!expired.isEmpty()) {
            complete(expired, withoutQuorum());
        }
        startRound();
    }

    private void moveExpired(ArrayDeque<Waiter> from, long now, List<Waiter> to) {
        while (!from.isEmpty() && now - from.element().sinceNanos >= timeoutNanos(from.element())) {
            to.add(from.remove());
        }
    }

    /// A read that has seen an earlier round fail does not wait for all of its own.
    private long timeoutNanos(Waiter waiter) {
        Long failed = noQuorumNanos;
        return failed != null && failed - waiter.sinceNanos >= 0
                ? QUORUM_TIMEOUT_NANOS
                : policy.timeout.toNanos();
    }

    private Freshness withoutQuorum() {
        RaftGroup group = replica.get();
        return policy == WithoutQuorum.SERVE_STALE
                        && hasCaughtUp
                        && group != null
                        && !group.isOutdated()
                ? Freshness.STALE
                : Freshness.UNAVAILABLE;
    }

    private static void complete(Iterable<Waiter> waiters, Freshness freshness) {
        for (Waiter waiter : waiters) {
            try {
                waiter.done.accept(freshness);
            } catch (RuntimeException e) {
                // One reader's exception must not keep the others waiting.
                LOG.warn("A read failed after its barrier", e);
            }
        }
    }
}
