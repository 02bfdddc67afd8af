package io.mainstay.coordination.api;

/// Reports the replication state of each znode tree's raft group, for monitoring.
@FunctionalInterface
public interface TreeQuorums {

    /// Returns the state of the tree with that number, see [CoordinationTrees].
    Quorum of(int tree);

    /// The last two counts are known on the leader only.
    ///
    /// @param voters voting members, including the leader
    /// @param syncedFollowers other voters that are fetching the log
    /// @param syncedObservers members without a vote that are fetching the log
    record Quorum(int voters, int syncedFollowers, int syncedObservers) {}
}
