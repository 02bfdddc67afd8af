package io.mainstay.kernel.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Which of the others are asked, and when, whether this node was taken out. A question costs a node that has just started as much as all its connections. One thread.
final class RemovalProbeSchedule {

    /// What the link knows of another node.
    enum LinkState {
        CONNECTED,
        UNREACHABLE,
        REJECTED
    }

    private static final int PROBE_INTERVAL_TICKS = 5;

    /// For a silent one while this node hears a leader, and so is hardly the one that was taken out.
    private static final int PROBE_INTERVAL_TICKS_WITH_LEADER = 30;

    /// @param ticks in a row at which it was so
    private record StateDuration(LinkState state, int ticks) {}

    private final Map<Integer, StateDuration> peerStates = new HashMap<>();
    private boolean hasTicked;

    /// Once a second: who is asked now.
    ///
    /// Who refuses is asked at once, whoever leads: nodes that were given up for lost may be a majority of the cluster that was, and what they take is lost when they hear it.
    ///
    /// @param others by node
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
