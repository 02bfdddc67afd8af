package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

/// The znode trees of a cluster. Each has its own znodes, sessions, watches and locks, and writes
/// to one never wait for another.
public interface CoordinationTrees {

    /// The tree for clients that do not select one.
    int DEFAULT_TREE = 1;

    int MAX_TREES = 8;

    /// @param number the tree number, starting at 1
    /// @return `null` if the tree does not exist
    @Nullable Coordination tree(int number);
}
