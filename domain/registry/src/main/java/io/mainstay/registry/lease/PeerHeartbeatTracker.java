package io.mainstay.registry.lease;

import io.mainstay.registry.lease.LeaseTable.ServiceLeases;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Tracks the other nodes that forward heartbeats, for the [EvictionDecider]. Has no clock;
/// confined to one thread. Times are this node's monotonic nanoseconds.
///
/// - A lease is evaluated as of the last complete batch from the node that receives its heartbeats,
///   so a slow link never expires it.
/// - A node that sends nothing for [#PEER_TIMEOUT_MS] is lost. Instances that sent heartbeats
///   through it get a full lease from that moment, plus credit for client backoff. They are
///   evaluated by this node's time until some node receives their heartbeats again.
/// - A node that stalled reports it, because its clients could not renew their leases meanwhile.
public final class PeerHeartbeatTracker {
    private static final long NANOS = 1_000_000L;

    /// Nodes send a batch every [EvictionDecider#TICK_MS] if they know any instance, otherwise
    /// twice a second.
    public static final long PEER_TIMEOUT_MS = 2_000;

    final StallCredits stalls = new StallCredits();
    private final TreeMap<Integer, PeerState> peers = new TreeMap<>();
    private final TreeMap<Integer, PeerClockConverter> clocks = new TreeMap<>();

    /// @param lastBatchAt time of the peer's last batch
    /// @param completeAt time of its last complete batch, which left no heartbeat queued
    /// @param completeBatches number of complete batches
    private record PeerState(
            long lastBatchAt,
            long completeAt,
            long completeBatches,
            LeaseCounts counts,
            List<HostLiveness> hosts) {}

    /// Converts the send time of a batch to this node's clock.
    ///
    /// @param sentNanos by the clock of `node`
    public long sentAt(int node, long sentNanos, long arrivedNanos) {
        return clocks.computeIfAbsent(node, _ -> new PeerClockConverter(sentNanos, arrivedNanos))
                .toLocal(sentNanos, arrivedNanos);
    }

    /// Records a batch from a node. Its heartbeats must already be applied to their slots.
    ///
    /// @param sentAt see [#sentAt]
    /// @param complete whether the batch contained all of the node's queued heartbeats
    /// @param counts counts over the leases that the node leads
    /// @param hosts host liveness according to those leases, in this node's time
    public void onBatch(
            int node,
            long now,
            long sentAt,
            boolean complete,
            LeaseCounts counts,
            List<HostLiveness> hosts) {
        PeerState before = peers.getOrDefault(node, new PeerState(now, sentAt, 0, counts, hosts));
        peers.put(
                node,
                complete
                        ? new PeerState(now, sentAt, before.completeBatches() + 1, counts, hosts)
                        : new PeerState(
                                now, before.completeAt(), before.completeBatches(), counts, hosts));
    }

    /// Returns the number of complete batches per node, for [#haveReportedSince].
    SortedMap<Integer, Long> batchCounts() {
        TreeMap<Integer, Long> batchCounts = new TreeMap<>();
        peers.forEach((node, peer) -> batchCounts.put(node, peer.completeBatches()));
        return batchCounts;
    }

    /// Returns whether every node has forwarded all heartbeats that it had received when
    /// `batchCounts` was taken. That takes two complete batches: the first may already have been in
    /// flight, and the second was built after the first was acknowledged. Lost nodes are ignored.
    boolean haveReportedSince(SortedMap<Integer, Long> batchCounts) {
        return batchCounts.entrySet().stream()
                .allMatch(
                        entry -> {
                            PeerState peer = peers.get(entry.getKey());
                            return peer == null || peer.completeBatches() >= entry.getValue() + 2;
                        });
    }

    /// Credits the clients of `node`, which could not renew their leases for `stallNanos`.
    public void onPeerStall(int node, long stallNanos) {
        stalls.addPeer(node, stallNanos);
    }

    /// Discounts a stall of this node, during which it could not receive batches.
    void onLocalStall(long nanos) {
        stalls.addLocal(nanos);
        peers.replaceAll(
                (_, peer) ->
                        new PeerState(
                                peer.lastBatchAt() + nanos,
                                peer.completeAt() + nanos,
                                peer.completeBatches(),
                                peer.counts(),
                                peer.hosts()));
    }

    /// Detects and returns newly lost nodes, and restarts the leases that were renewed through
    /// them.
    Set<Integer> expireLostNodes(long now, Collection<ServiceLeases> services) {
        Set<Integer> lost = new HashSet<>();
        peers.forEach(
                (node, peer) -> {
                    if (now - peer.lastBatchAt() > PEER_TIMEOUT_MS * NANOS) {
                        lost.add(node);
                    }
                });
        if (!lost.isEmpty()) {
            peers.keySet().removeAll(lost);
            clocks.keySet().removeAll(lost);
            for (ServiceLeases service : services) {
                for (LeaseSlot slot : service.byInstanceId().values()) {
                    if (slot.maySendVia(lost)) {
                        slot.restartLeaseAfterOutage(PEER_TIMEOUT_MS * NANOS, now);
                        // Otherwise a flapping node would keep its dead instances alive.
                        slot.clearNode();
                    }
                }
            }
        }
        return lost;
    }

    /// Returns the time at which the age of a slot's last heartbeat is measured.
    long evaluationTime(LeaseSlot slot, long now) {
        PeerState peer = peers.get(slot.node());
        return peer == null ? now : peer.completeAt();
    }

    /// Returns the host liveness that the other nodes reported for the instances that they lead.
    Stream<HostLiveness> hosts() {
        return peers.values().stream().flatMap(peer -> peer.hosts().stream());
    }

    LeaseCounts counts() {
        return peers.values().stream()
                .map(PeerState::counts)
                .reduce(LeaseCounts.NONE, LeaseCounts::plus);
    }
}
