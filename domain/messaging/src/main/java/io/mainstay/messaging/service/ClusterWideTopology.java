package io.mainstay.messaging.service;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// A [Topology] whose changes every node shows before they are answered: who declares a queue at
/// one node and tells a client of another one about it finds it there, and what is published there
/// has a way.
///
/// ```
/// changed, and shown here → all others are asked whether they show it → answered
/// ```
/// One round of questions is under way at a time, for all changes that wait. A node that cannot be
/// reached or does not answer within [#TIMEOUT_MS] is waited for again once it has answered.
/// Thread-safe.
final class ClusterWideTopology implements Topology {

    /// A node that hangs holds up changes for so long, once.
    private static final long TIMEOUT_MS = 1_000;

    private static final RpcMethod<Long, Boolean> AWAIT_REVISION_RPC =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_TOPOLOGY,
                    TIMEOUT_MS,
                    new RpcMethod.Codec<>() {
                        @Override
                        public ByteBuffer write(Long revision) {
                            return ByteBuffer.allocate(Long.BYTES).putLong(0, revision);
                        }

                        @Override
                        public Long read(ByteBuffer bytes) {
                            return bytes.getLong();
                        }
                    },
                    RpcMethod.ACK);

    /// Questions that wait here; beyond that their nodes wait for their patience.
    private static final int MAX_PEER_WAITERS = 1_000;

    private final Topology local;
    private final PeerRpc rpc;
    private final IntPredicate reachable;

    /// Nodes that did not answer the last time.
    private final Set<Integer> unresponsive = ConcurrentHashMap.newKeySet();

    /// Changes that wait, by revision. Guarded by itself, as `roundInFlight`.
    private final TreeMap<Long, List<Runnable>> pendingChanges = new TreeMap<>();

    private boolean roundInFlight;

    /// What all others show.
    private volatile long clusterRevision = -1;

    /// Nodes that wait for what this one does not show yet, by revision. Guarded by itself, as
    /// `localRevision`.
    private final TreeMap<Long, List<Runnable>> peerWaiters = new TreeMap<>();

    /// What this node shows.
    private long localRevision;

    /// @param local the topology as this node applies it
    /// @param reachable whether a node can be
    ClusterWideTopology(Topology local, PeerRpc rpc, IntPredicate reachable) {
        this.local = local;
        this.rpc = rpc;
        this.reachable = reachable;
        this.localRevision = local.view().revision();
        rpc.serve(
                AWAIT_REVISION_RPC, (node, revision, done) -> whenVisibleLocally(revision, () -> done.accept(true)));
    }

    /// This node shows it, and its queues are served.
    void onVisibleLocally(long revision) {
        runWaitersUpTo(peerWaiters, () -> localRevision = Math.max(localRevision, revision), revision);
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

    /// Takes out what waits for `revision` or an earlier one, and runs it.
    private static void runWaitersUpTo(TreeMap<Long, List<Runnable>> waiting, Runnable updateRevision, long revision) {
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
    public CompletableFuture<TopologyOutcome> change(TopologyChange change) {
        return local.change(change).thenCompose(this::awaitVisibleOnAllNodes);
    }

    @Override
    public CompletableFuture<Void> awaitLatest() {
        return local.awaitLatest();
    }

    @Override
    public CompletableFuture<TopologyOutcome> onConnectionClosed(String owner) {
        return local.onConnectionClosed(owner);
    }

    private CompletableFuture<TopologyOutcome> awaitVisibleOnAllNodes(TopologyOutcome outcome) {
        long revision = view().revision();
        if (revision <= clusterRevision || !(outcome instanceof TopologyOutcome.Done)) {
            return CompletableFuture.completedFuture(outcome);
        }
        CompletableFuture<TopologyOutcome> result = new CompletableFuture<>();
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
        runWaitersUpTo(pendingChanges, () -> clusterRevision = Math.max(clusterRevision, revision), revision);
        synchronized (pendingChanges) {
            if (pendingChanges.isEmpty()) {
                roundInFlight = false;
                return;
            }
        }
        startRound();
    }
}
