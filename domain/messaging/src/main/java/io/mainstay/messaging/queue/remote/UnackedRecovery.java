package io.mainstay.messaging.queue.remote;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Recovers unacked messages after this node becomes a raft group's leader. Requests them from the
/// other nodes, and runs a callback once all have reported. Thread-safe.
public final class UnackedRecovery {

    /// The time to wait for a reachable node.
    private static final long TIMEOUT_MS = 600;

    /// The time to wait for an unreachable node.
    private static final long UNREACHABLE_TIMEOUT_MS = 100;

    /// Longer timeouts just after this node has started, when the others may still be connecting.
    private static final long STARTUP_TIMEOUT_MS = 5_000;

    private static final long UNREACHABLE_STARTUP_TIMEOUT_MS = 1_000;

    private static final long RETRY_INTERVAL_MS = 100;

    private final SessionLink link;
    private final Supplier<Set<Integer>> nodes;
    private final IntPredicate isReachable;
    private final LongSupplier nowMs;
    private final long startedMs;
    private final Map<Integer, Recovery> recoveries = new HashMap<>();

    private static final class Recovery {
        final int term;
        final Set<Integer> pendingNodes;
        final Runnable callback;
        final long sinceMs;
        long announcedMs;

        Recovery(int term, Set<Integer> pendingNodes, Runnable callback, long sinceMs) {
            this.term = term;
            this.pendingNodes = pendingNodes;
            this.callback = callback;
            this.sinceMs = sinceMs;
            this.announcedMs = sinceMs;
        }
    }

    /// @param nodes all nodes whose clients may use this node's queues through a [SessionLink]
    /// @param isReachable whether a node is reachable
    /// @param nowMs monotonic time
    public UnackedRecovery(
            SessionLink link,
            Supplier<Set<Integer>> nodes,
            IntPredicate isReachable,
            LongSupplier nowMs) {
        this.link = link;
        this.nodes = nodes;
        this.isReachable = isReachable;
        this.nowMs = nowMs;
        this.startedMs = nowMs.getAsLong();
    }

    /// Starts the recovery for a group that this node leads since `term`.
    ///
    /// @param callback see
    ///     [io.mainstay.messaging.queue.leader.DispatcherContext#awaitUnackedRecovery]
    public boolean start(int group, int term, Runnable callback) {
        Set<Integer> peers = new TreeSet<>(nodes.get());
        if (peers.isEmpty()) {
            return false;
        }
        synchronized (this) {
            recoveries.put(group, new Recovery(term, peers, callback, nowMs.getAsLong()));
        }
        List.copyOf(peers).forEach(node -> announce(node, group, term));
        return true;
    }

    private void announce(int node, int group, int term) {
        FrameSplitter.send(
                RemoteSessionManager.NODE_SESSION,
                SessionRequest.CODEC.encode(new SessionRequest.LeaderElected(group, term)),
                frame -> link.sendRequest(node, frame));
    }

    /// Called when all sessions of a node have reported their unacked messages.
    void onNodeReady(int node, int group, int term) {
        Recovery completed;
        synchronized (this) {
            Recovery recovery = recoveries.get(group);
            if (recovery == null || recovery.term != term) {
                return;
            }
            recovery.pendingNodes.remove(node);
            completed = removeIfComplete(group, recovery);
        }
        if (completed != null) {
            completed.callback.run();
        }
    }

    private @Nullable Recovery removeIfComplete(int group, Recovery recovery) {
        return recovery.pendingNodes.isEmpty() && recoveries.remove(group, recovery)
                ? recovery
                : null;
    }

    /// Cancels the recovery after this node has lost leadership.
    synchronized void cancel(int group) {
        recoveries.remove(group);
    }

    /// Returns whether any recovery is waiting for other nodes.
    public synchronized boolean isInProgress() {
        return !recoveries.isEmpty();
    }

    /// Call every few milliseconds.
    public void tick() {
        Map<Integer, Recovery> inProgress;
        synchronized (this) {
            if (recoveries.isEmpty()) {
                return;
            }
            inProgress = new TreeMap<>(recoveries);
        }
        inProgress.forEach(this::check);
    }

    private void check(int group, Recovery recovery) {
        long now = nowMs.getAsLong();
        long waited = now - recovery.sinceMs;
        boolean starting = recovery.sinceMs - startedMs < STARTUP_TIMEOUT_MS;
        long timeoutMs = starting ? STARTUP_TIMEOUT_MS : TIMEOUT_MS;
        long unreachableTimeoutMs =
                starting ? UNREACHABLE_STARTUP_TIMEOUT_MS : UNREACHABLE_TIMEOUT_MS;
        boolean retry = now - recovery.announcedMs >= RETRY_INTERVAL_MS;
        Set<Integer> pendingNodes;
        Recovery completed;
        synchronized (this) {
            recovery.pendingNodes.removeIf(
                    node -> waited >= (isReachable.test(node) ? timeoutMs : unreachableTimeoutMs));
            pendingNodes = new TreeSet<>(recovery.pendingNodes);
            if (retry) {
                recovery.announcedMs = now;
            }
            completed = removeIfComplete(group, recovery);
        }
        if (completed != null) {
            completed.callback.run();
        } else if (retry) {
            pendingNodes.stream()
                    .filter(isReachable::test)
                    .forEach(node -> announce(node, group, recovery.term));
        }
    }
}
