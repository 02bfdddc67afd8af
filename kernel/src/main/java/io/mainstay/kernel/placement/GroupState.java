package io.mainstay.kernel.placement;

import io.mainstay.kernel.group.ReplicaProgress;

import java.util.List;

/// The observed state of a raft group, see [GroupDirectory#group].
///
/// @param leader a reachable node that leads the group, or -1
/// @param inSync the voters that are reachable and at most [#MAX_LAG_MS] behind the leader
/// @param bytes the size of one complete replica
/// @param followers the leader's view of the other replicas, including observers; empty without a
///     report of the leader
public record GroupState(
        int id,
        int leader,
        int term,
        List<Integer> voters,
        List<Integer> inSync,
        long highWatermark,
        long endOffset,
        long bytes,
        long writeBytesPerSecond,
        List<ReplicaProgress> followers) {

    public static final long MAX_LAG_MS = 10_000;
}
