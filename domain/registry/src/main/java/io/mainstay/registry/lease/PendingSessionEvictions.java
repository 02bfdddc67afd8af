package io.mainstay.registry.lease;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseHolder;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// Delays the evictions for ended sessions in a cluster, until it is known whether their clients
/// had moved to another node. Confined to one thread.
public final class PendingSessionEvictions {

    /// An instance whose session ended.
    ///
    /// @param registration raft offset of the registration to evict
    public record SessionEnd(InstanceKey key, long registration, LeaseHolder session) {}

    /// The sessions that ended between two ticks.
    private record Batch(SortedMap<Integer, Long> batchCounts, List<SessionEnd> ends) {}

    private final PeerHeartbeatTracker peers;
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
    private List<SessionEnd> arrived = new ArrayList<>();

    public PendingSessionEvictions(PeerHeartbeatTracker peers) {
        this.peers = peers;
    }

    public void add(SessionEnd end) {
        arrived.add(end);
    }

    /// Removes and returns the entries after which every other node has forwarded its heartbeats.
    public List<SessionEnd> pollDue() {
        if (!arrived.isEmpty()) {
            waiting.add(new Batch(peers.batchCounts(), arrived));
            arrived = new ArrayList<>();
        }
        List<SessionEnd> due = new ArrayList<>();
        while (!waiting.isEmpty() && peers.haveReportedSince(waiting.getFirst().batchCounts())) {
            due.addAll(waiting.removeFirst().ends());
        }
        return due;
    }
}
