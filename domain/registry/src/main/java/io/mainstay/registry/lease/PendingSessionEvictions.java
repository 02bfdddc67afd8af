package io.mainstay.registry.lease;

import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.InstanceKey;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// Sessions that ended in a cluster, until it is known whether their clients had gone to another node before. One thread.
public final class PendingSessionEvictions {

    /// An instance whose session ended.
    ///
    /// @param registration offset of the one that is meant
    public record SessionEnd(InstanceKey key, long registration, LeaseHolder session) {}

    /// What ended between two ticks.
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

    /// Those that every other node has spoken after.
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
