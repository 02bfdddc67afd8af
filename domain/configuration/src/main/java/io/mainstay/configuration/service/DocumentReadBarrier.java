package io.mainstay.configuration.service;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Makes reads linearizable while a majority is reachable, and lets them through when it is not.
///
/// A read waits for the raft group's read index. After one has failed, further reads skip the wait
/// for as long as this replica has no leader. Thread-safe.
final class DocumentReadBarrier {
    /// Below the three seconds after which a Nacos client gives up.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    enum Freshness {
        /// The local view includes every acknowledged write.
        CURRENT,
        /// The local view was current at some time since the node started.
        STALE,
        /// The node has not caught up since it started, or is behind nodes that it can reach.
        NOT_CAUGHT_UP
    }

    private record Waiter(long deadline, AtomicReference<@Nullable Consumer<Freshness>> callback) {}

    private final RaftGroup group;
    private final RpcTransport peers;
    private final Clock clock;

    /// The raft group does not time out a read that has its index and waits for the entries.
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    private volatile boolean hasCaughtUp;
    private volatile boolean lastSucceeded;

    DocumentReadBarrier(RaftGroup group, RpcTransport peers, Clock clock) {
        this.group = group;
        this.peers = peers;
        this.clock = clock;
    }

    /// Returns the freshness of the local view, or `null` if the caller must [#await] it.
    @Nullable Freshness withoutWaiting() {
        if (!hasCaughtUp) {
            return null;
        }
        if (isStandalone()) {
            return Freshness.CURRENT;
        }
        if (group.isOutdated()) {
            return Freshness.NOT_CAUGHT_UP;
        }
        return lastSucceeded || group.hasLiveLeader() ? null : Freshness.STALE;
    }

    /// Whether the local view follows the leader, as far as this node knows.
    boolean isInSync() {
        return hasCaughtUp && (isStandalone() || (lastSucceeded && group.hasLiveLeader()));
    }

    private boolean isStandalone() {
        return !group.isReplicated() && peers.others().isEmpty();
    }

    /// Calls `done` once, on any thread.
    void await(Consumer<Freshness> done) {
        Waiter waiter = new Waiter(clock.nanoTime() + TIMEOUT_NANOS, new AtomicReference<>(done));
        waiters.add(waiter);
        group.awaitReadable(() -> complete(waiter, true), _ -> complete(waiter, false));
    }

    /// Fails the reads that have timed out. One thread at a time.
    void expire() {
        long now = clock.nanoTime();
        for (Waiter first = waiters.peek();
                first != null && (first.callback.get() == null || now - first.deadline >= 0);
                first = waiters.peek()) {
            complete(waiters.remove(), false);
        }
    }

    private void complete(Waiter waiter, boolean succeeded) {
        Consumer<Freshness> done = waiter.callback.getAndSet(null);
        if (done == null) {
            return;
        }
        lastSucceeded = succeeded;
        if (succeeded) {
            hasCaughtUp = true;
            done.accept(Freshness.CURRENT);
        } else {
            done.accept(
                    hasCaughtUp && !group.isOutdated() ? Freshness.STALE : Freshness.NOT_CAUGHT_UP);
        }
    }
}
