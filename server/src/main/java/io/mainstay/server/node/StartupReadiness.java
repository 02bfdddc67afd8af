package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Waits until the raft groups of a starting node are in service, and describes what is missing.
///
/// @param isEssential selects the replicas without which the node does not start
record StartupReadiness(
        RaftGroups groups, ClusterManager cluster, Predicate<RaftGroup> isEssential) {
    /// The polls for which the other replicas are awaited too. They may be stale, or lack a quorum.
    private static final int GRACE_POLLS = 3;

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// Waits for the other nodes indefinitely, because a restart would not find more of them. Waits
    /// for the local raft groups as long as they make progress.
    ///
    /// @param stallTimeout the longest time without progress
    /// @return false after the timeout, or if a raft group needs a later release
    boolean await(Duration stallTimeout) throws InterruptedException {
        long before = -1;
        int polls = 0;
        for (int stalledSeconds = 0;
                !groups.awaitReady(
                                POLL_INTERVAL, polls++ < GRACE_POLLS ? _ -> true : this::isRequired)
                        || !awaitOwnJoin();
                stalledSeconds++) {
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

    /// Waits one poll for `meta` to reach this node's join. A restored part leads groups that are
    /// newer than any earlier state of `meta`.
    private boolean awaitOwnJoin() throws InterruptedException {
        if (groups.hasBootstrapped()
                || groups.directoryId().equals(cluster.members().directoryOf(groups.nodeId()))) {
            return true;
        }
        TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
        return false;
    }

    /// A sole voter depends on no other node.
    private boolean isRequired(RaftGroup replica) {
        return isEssential.test(replica) || !replica.isReplicated();
    }

    /// Returns a number that grows with each appended or applied entry.
    private long progress() {
        return groups.hosted().stream()
                .map(RaftGroup::status)
                .mapToLong(status -> status.appliedOffset() + status.endOffset())
                .sum();
    }

    /// Describes the current wait, as a step for [StartupProgressLogger].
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
