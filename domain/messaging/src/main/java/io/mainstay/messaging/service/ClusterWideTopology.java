package io.mainstay.messaging.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// A [Topology] that completes a change only when it is visible on every node. After a client
/// declares a queue on one node, clients of any other node can find it and route messages to it.
///
/// ```
/// applied and visible locally → all other nodes confirm that it is visible → completed
/// ```
/// One round of RPCs is in flight at a time, and it covers all pending changes. A node that is
/// unreachable or does not respond within [#TIMEOUT_MS] is not waited for until it responds again.
/// Thread-safe.
final class ClusterWideTopology implements Topology {

    /// The time by which a hung node delays changes. It does so only once.
    private static final long TIMEOUT_MS = 1_000;

    private static final RpcMethod<Long, Boolean> AWAIT_REVISION_RPC =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_TOPOLOGY,
                    TIMEOUT_MS,
                    FieldCodec.FIXED_LONG,
                    RpcMethod.ACK);

    /// Bounds the peer requests that wait on this node. Further requests get no response and time
    /// out.
    private static final int MAX_PEER_WAITERS = 1_000;

    private final Topology local;
    private final PeerRpc rpc;
    private final IntPredicate reachable;

    /// The nodes that did not respond to the last request.
    private final Set<Integer> unresponsive = ConcurrentHashMap.newKeySet();

    /// The changes that wait for other nodes, by revision. Its monitor guards it and
    /// `roundInFlight`.
    private final TreeMap<Long, List<Runnable>> pendingChanges = new TreeMap<>();

    private boolean roundInFlight;

    /// The revision that is visible on all other nodes.
    private volatile long clusterRevision = -1;

    /// The peer requests that wait for a revision to become visible locally. Its monitor guards it
    /// and `localRevision`.
    private final TreeMap<Long, List<Runnable>> peerWaiters = new TreeMap<>();

    /// The revision that is visible on this node.
    private long localRevision;

    /// @param local the topology as this node applies it
    /// @param reachable tests whether a node is reachable
    ClusterWideTopology(Topology local, PeerRpc rpc, IntPredicate reachable) {
        this.local = local;
        this.rpc = rpc;
        this.reachable = reachable;
        this.localRevision = local.view().revision();
        rpc.serve(
                AWAIT_REVISION_RPC,
                (node, revision, done) -> whenVisibleLocally(revision, () -> done.accept(true)));
    }

    /// Called when the revision is visible on this node and its queues are served.
    void onVisibleLocally(long revision) {
        runWaitersUpTo(
                peerWaiters, () -> localRevision = Math.max(localRevision, revision), revision);
    }

    private void whenVisibleLocally(long revision, Runnable then) {
        synchronized (peerWaiters) {
            if (revision > localRevision) {
                if (peerWaiters.size() < MAX_PEER_WAITERS) {
                    peerWaiters.merge(revision, List.of(then), ClusterWideTopology::concat);
                }
                return;
            }
        }
        then.run();
    }

    private static List<Runnable> concat(List<Runnable> before, List<Runnable> more) {
        return Stream.concat(before.stream(), more.stream()).toList();
    }

    /// Removes and runs the waiters for `revision` and all earlier revisions.
    private static void runWaitersUpTo(
            TreeMap<Long, List<Runnable>> waiting, Runnable updateRevision, long revision) {
        List<Runnable> ready;
        synchronized (waiting) {
            updateRevision.run();
            var upTo = waiting.headMap(revision, true);
            ready = upTo.values().stream().flatMap(List::stream).toList();
            upTo.clear();
        }
        ready.forEach(Runnable::run);
    }

    @Override
    public TopologyView view() {
        return local.view();
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> change(TopologyChange change) {
        return local.change(change).thenCompose(this::awaitVisibleOnAllNodes);
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> changeIf(
            WriteCondition condition, TopologyChange change) {
        return local.changeIf(condition, change).thenCompose(this::awaitVisibleOnAllNodes);
    }

    @Override
    public CompletableFuture<Void> awaitLatest() {
        return local.awaitLatest();
    }

    @Override
    public void whenVisible(Runnable task) {
        local.whenVisible(task);
    }

    @Override
    public CompletableFuture<Result<TopologyUpdate>> onConnectionClosed(String owner) {
        return local.onConnectionClosed(owner);
    }

    private CompletableFuture<Result<TopologyUpdate>> awaitVisibleOnAllNodes(
            Result<TopologyUpdate> outcome) {
        long revision = view().revision();
        if (revision <= clusterRevision || !outcome.isApplied()) {
            return CompletableFuture.completedFuture(outcome);
        }
        CompletableFuture<Result<TopologyUpdate>> result = new CompletableFuture<>();
        synchronized (pendingChanges) {
            pendingChanges.merge(
                    revision, List.of(() -> result.complete(outcome)), ClusterWideTopology::concat);
            if (roundInFlight) {
                return result;
            }
            roundInFlight = true;
        }
        startRound();
        return result;
    }

    private void startRound() {
        long revision = view().revision();
        List<Integer> peers = rpc.transport().others().stream().filter(reachable::test).toList();
        AtomicInteger outstanding = new AtomicInteger(1);
        Runnable countDown =
                () -> {
                    if (outstanding.decrementAndGet() == 0) {
                        onRoundComplete(revision);
                    }
                };
        for (int node : peers) {
            boolean awaited = !unresponsive.contains(node);
            if (awaited) {
                outstanding.incrementAndGet();
            }
            rpc.call(
                    node,
                    AWAIT_REVISION_RPC,
                    revision,
                    result -> {
                        if (result.isPresent()) {
                            unresponsive.remove(node);
                        } else {
                            unresponsive.add(node);
                        }
                        if (awaited) {
                            countDown.run();
                        }
                    });
        }
        countDown.run();
    }

    private void onRoundComplete(long revision) {
        runWaitersUpTo(
                pendingChanges,
                () -> clusterRevision = Math.max(clusterRevision, revision),
                revision);
        synchronized (pendingChanges) {
            if (pendingChanges.isEmpty()) {
                roundInFlight = false;
                return;
            }
        }
        startRound();
    }
}
