package io.mainstay.kernel.group.snapshot;

import io.mainstay.kernel.group.ReplicaMetrics;
import io.mainstay.kernel.group.ReplicaSize;
import io.mainstay.kernel.group.replica.GroupContext;
import io.mainstay.kernel.group.replica.GroupExecutor;
import io.mainstay.kernel.group.replica.GroupFence;

/// The replica for which snapshots are taken or fetched. Any thread.
public interface SnapshotOwner extends GroupContext, GroupExecutor, GroupFence {

    /// Returns the first offset that the replica's latest durable snapshot does not contain.
    long snapshotOffset();

    /// Whether a snapshot was requested since the last call.
    boolean consumeSnapshotRequest();

    ReplicaSize size();

    ReplicaMetrics metrics();
}
