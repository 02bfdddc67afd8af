package io.mainstay.coordination.api;

import io.mainstay.common.RunningSummary.Totals;

/// Reports the replication state of each znode tree's raft group, for monitoring.
@FunctionalInterface
public interface TreeQuorums {

    /// Returns the state of the tree with that number, see [CoordinationTrees].
    Quorum of(int tree);

    /// The counts of followers and observers are known on the leader only.
    ///
    /// @param voters voting members, including the leader
    /// @param syncedFollowers other voters that are fetching the log
    /// @param syncedObservers members without a vote that are fetching the log
    /// @param appended entries in this node's log since the group was created
    /// @param committed those of them that are committed
    record Quorum(
            int voters,
            int syncedFollowers,
            int syncedObservers,
            int term,
            long appended,
            long committed,
            Activity activity) {}

    /// The measurements of this node's replica since the process started.
    record Activity(
            Totals commitNanos,
            Totals proposalBytes,
            Totals electionNanos,
            Totals snapshotWriteNanos,
            Totals startupLoadNanos) {}
}
