package io.mainstay.head.base.status;

import java.util.List;

/// The state of a node's replica of a raft group.
///
/// @param leader the leader's node number; -1 if there is no leader
/// @param bytesUnderWay bytes of pending proposals
public record RaftGroupJson(
        int id,
        String name,
        String role,
        int term,
        int leader,
        List<Integer> voters,
        long appliedOffset,
        long highWatermark,
        long endOffset,
        long snapshotOffset,
        long logStartOffset,
        long bytesUnderWay,
        long rebuilds,
        long appendedBytes) {}
