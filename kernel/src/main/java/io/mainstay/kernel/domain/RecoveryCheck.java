package io.mainstay.kernel.domain;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.StateMachine;

import java.io.IOException;
import java.util.List;

/// Finds state that moves between raft groups, and that none of the surviving replicas has: one has
/// already deleted it, and another lags behind its arrival. Used once, before a recovery changes anything.
public interface RecoveryCheck {
    /// The snapshot and the log of a replica on a stopped node.
    interface StoredReplica {
        /// Restores a new state machine, and applies the log without its large commands.
        void replayInto(StateMachine<?, ?> machine) throws IOException;
    }

    /// Returns the kind of the groups that the state moves to. Without such a group, nothing is checked.
    GroupKind shardKind();

    /// Is called for each raft group that has survived.
    void inspect(GroupInfo group, StoredReplica replica) throws IOException;

    /// Describes what is missing.
    List<String> losses();
}
