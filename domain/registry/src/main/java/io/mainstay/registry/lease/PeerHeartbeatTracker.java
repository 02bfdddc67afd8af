package io.mainstay.registry.lease;

import io.mainstay.registry.lease.LeaseTable.ServiceLeases;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the [EvictionDecider] knows of the other nodes that pass beats on. No clock; one thread.
/// Times are monotonic nanoseconds of this node.
///
/// - An instance is judged by the last complete word of the node that hears it, so a slow link or a
///   long way ends no lease.
/// - A node that says nothing for [#PEER_TIMEOUT_MS] is gone: what beat through it gets a whole
///   lease from that moment, with credit for clients that back off, and is judged by this node's
///   time until somebody hears it again.
/// - A node that stood still says so; its clients could not beat meanwhile.
public final class PeerHeartbeatTracker {
    private static final long NANOS = 1_000_000L;

    /// Nodes that know an instance speak every [EvictionDecider#TICK_MS], others twice a second.
    public static final long PEER_TIMEOUT_MS = 2_000;

    private final TreeMap<Integer, PeerState> peers = new TreeMap<>();
    private final TreeMap<Integer, PeerClockConverter> clocks = new TreeMap<>();

    /// @param lastBatchAt its last word
    /// @param completeAt its last word that left no beat behind
    /// @param completeBatches how many such words there were
    private record PeerState(
            long lastBatchAt, long completeAt, long completeBatches, LeaseCounts counts, List<HostLiveness> hosts) {}

    /// When a word was sent, in the time of this node.
    ///
    /// @param sentNanos by the clock of `node`
    public long sentAt(int node, long sentNanos, long arrivedNanos) {
        return clocks.computeIfAbsent(node, _ -> new PeerClockConverter(sentNanos, arrivedNanos))
                .toLocal(sentNanos, arrivedNanos);
    }

    /// A node told its beats, which are in their slots by now.
    ///
    /// @param sentAt see [#sentAt]
    /// @param complete whether these were all that it had
    /// @param counts of the leases that it leads
    /// @param hosts of these leases, in the time of this node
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
                        : new PeerState(now, before.completeAt(), before.completeBatches(), counts, hosts));
    }

    /// How much each node has said, for [#haveReportedSince].
    SortedMap<Integer, Long> batchCounts() {
        TreeMap<Integer, Long> batchCounts = new TreeMap<>();
        peers.forEach((node, peer) -> batchCounts.put(node, peer.completeBatches()));
        return batchCounts;
    }

    /// Whether everybody told all that he had heard when `batchCounts` were taken. The first word
    /// after it may have been under way; the next one began when that was answered. Who is gone is
    /// not waited for.
    boolean haveReportedSince(SortedMap<Integer, Long> batchCounts) {
        return batchCounts.entrySet().stream()
                .allMatch(
                        entry -> {
                            PeerState peer = peers.get(entry.getKey());
                            return peer == null || peer.completeBatches() >= entry.getValue() + 2;
                        });
    }

    /// Its clients could not beat for `stallNanos`.
    public void onPeerStall(
            int node, long stallNanos, long now, Collection<ServiceLeases> services) {
        for (ServiceLeases service : services) {
            for (LeaseSlot slot : service.byInstanceId().values()) {
                if (slot.node() == node) {
                    slot.creditStall(stallNanos, now);
                }
            }
        }
    }

    /// This node stood still itself and heard nobody.
    void onLocalStall(long nanos) {
        peers.replaceAll(
                (_, peer) ->
                        new PeerState(
                                peer.lastBatchAt() + nanos,
                                peer.completeAt() + nanos,
                                peer.completeBatches(),
                                peer.counts(),
                                peer.hosts()));
    }

    /// Gives a whole lease to what beat through nodes that are gone; returns these.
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
                        // Else a node that comes and goes would keep its dead alive.
                        slot.clearNode();
                    }
                }
            }
        }
        return lost;
    }

    /// The moment at which the silence of an instance is measured.
    long evaluationTime(LeaseSlot slot, long now) {
        PeerState peer = peers.get(slot.node());
        return peer == null ? now : peer.completeAt();
    }

    /// What the others know of the machines of the instances that they lead.
    Stream<HostLiveness> hosts() {
        return peers.values().stream().flatMap(peer -> peer.hosts().stream());
    }

    LeaseCounts counts() {
        return peers.values().stream()
                .map(PeerState::counts)
                .reduce(LeaseCounts.NONE, LeaseCounts::plus);
    }
}
