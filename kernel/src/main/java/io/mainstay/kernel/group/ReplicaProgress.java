package io.mainstay.kernel.group;

/// The replication progress of one replica of a raft group, as known to the leader.
///
/// @param endOffset the end of its log; -1 if it has not fetched in this term
/// @param sinceFetchMs time since its last fetch; -1 if it has not fetched in this term
/// @param lagMs time since it last had all of the leader's log, or else since the term began
public record ReplicaProgress(
        int node, boolean voter, long endOffset, long sinceFetchMs, long lagMs) {}
