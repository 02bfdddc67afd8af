package io.mainstay.kernel.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Schedules the probes that ask peers whether this node was removed. For a node that has just
/// started, one probe costs as much as all its connections. Confined to one thread.
final class RemovalProbeSchedule {

    /// The state of the link to a peer.
    enum LinkState {
        CONNECTED,
        UNREACHABLE,
        REJECTED
    }

    private static final int PROBE_INTERVAL_TICKS = 5;

    /// The interval for an unreachable peer while this node is in contact with a leader, which
    /// makes its own removal unlikely.
    private static final int PROBE_INTERVAL_TICKS_WITH_LEADER = 30;

    /// @param ticks the number of consecutive ticks in this state
    private record StateDuration(LinkState state, int ticks) {}

    private final Map<Integer, StateDuration> peerStates = new HashMap<>();
    private boolean hasTicked;

    /// Returns the peers to probe now. Called once a second.
    ///
    /// A peer that rejects this node is probed at once, even if there is a leader. Nodes that were
    /// declared lost may be a majority of the former cluster, and the writes that they accept are
    /// lost once they learn of their removal.
    ///
    /// @param others the link state by node id
    List<Integer> peersToProbe(Map<Integer, LinkState> others, boolean hasLeader) {
        boolean first = !hasTicked;
        hasTicked = true;
        peerStates.keySet().retainAll(others.keySet());
        others.forEach(
                (node, state) -> {
                    StateDuration before = peerStates.get(node);
                    int ticks = before != null && before.state == state ? before.ticks : 0;
                    peerStates.put(node, new StateDuration(state, ticks + 1));
                });
        int interval = hasLeader ? PROBE_INTERVAL_TICKS_WITH_LEADER : PROBE_INTERVAL_TICKS;
        return peerStates.entrySet().stream()
                .filter(each -> isDue(each.getValue(), first, interval))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isDue(StateDuration duration, boolean first, int unreachableInterval) {
        return switch (duration.state) {
            case CONNECTED -> false;
            case UNREACHABLE -> first || duration.ticks % unreachableInterval == 0;
            case REJECTED -> duration.ticks % PROBE_INTERVAL_TICKS == 1;
        };
    }
}
