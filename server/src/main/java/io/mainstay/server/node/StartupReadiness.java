package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Whether the raft groups of a node that starts are served, and what is missing.
record StartupReadiness(RaftGroups groups, ClusterManager cluster) {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// Waits for the other nodes of its cluster as long as it takes, since a start anew would not
    /// find more of them; and for its own raft groups as long as they get on.
    ///
    /// @param stallTimeout without any progress of theirs for so long it gives up
    /// @return false if it gave up, or if a raft group needs a later release
    boolean await(Duration stallTimeout) throws InterruptedException {
        long before = -1;
        for (int stalledSeconds = 0; !groups.awaitReady(POLL_INTERVAL); stalledSeconds++) {
            long progress = progress();
            if (progress != before || !cluster.describeUnreachable().isEmpty()) {
                stalledSeconds = 0;
            }
            before = progress;
            if (groups.newerFormatError() != null || stalledSeconds >= stallTimeout.toSeconds()) {
                return false;
            }
        }
        return true;
    }

    /// Grows with each entry that comes or is applied.
    private long progress() {
        return groups.hosted().stream()
                .map(RaftGroup::status)
                .mapToLong(status -> status.appliedOffset() + status.endOffset())
                .sum();
    }

    /// Behind "the node", in words.
    String describeWait() {
        String unreachable = cluster.describeUnreachable();
        if (!unreachable.isEmpty()) {
            return "waiting for a quorum; unreachable: " + unreachable;
        }
        List<RaftGroup.GroupStatus> all = groups.hosted().stream().map(RaftGroup::status).toList();
        String leaderless =
                all.stream()
                        .filter(group -> !group.role().hasLeader())
                        .map(RaftGroup.GroupStatus::name)
                        .collect(Collectors.joining(", "));
        if (!leaderless.isEmpty()) {
            return "waiting for a leader of these raft groups: " + leaderless;
        }
        long remaining =
                all.stream()
                        .mapToLong(group -> group.highWatermark() - 1 - group.appliedOffset())
                        .filter(entries -> entries > 0)
                        .sum();
        return "applying the log: %d entries left".formatted(remaining);
    }
}
