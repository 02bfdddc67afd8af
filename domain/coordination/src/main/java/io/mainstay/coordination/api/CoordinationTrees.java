package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

/// The trees of a cluster. Each has its own znodes, sessions, watches and locks, and changes of one never wait for another.
public interface CoordinationTrees {

    /// The one that everybody uses who names none.
    int DEFAULT_TREE = 1;

    /// Most trees that there can be.
    int MAX_TREES = 8;

    /// @param number from 1 on
    /// @return `null`: there is no such one
    @Nullable Coordination tree(int number);
}
