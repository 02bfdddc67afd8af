package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.server.health.ClusterStatusSnapshot;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;

/// The progress of a move that the operator has requested from [WholeNodeMover].
///
/// @param from the source, which keeps its replicas until the other nodes have them all
/// @param to the target; 0 if there is none yet
record ReplicaMoveProgress(ClusterStatusSnapshot snapshot, int from, int to) {

    /// @return null if no move is in progress
    static @Nullable ReplicaMoveProgress of(
            ClusterStatusSnapshot now, Collection<ClusterMember> members) {
        return new DataReplicaPlacement(now)
                .findSource(members)
                .map(from -> new ReplicaMoveProgress(now, from, findTarget(now, members)))
                .orElse(null);
    }

    /// Finds the node that still lacks replicas. The `WANTED` flag alone is not enough, because the
    /// targets of earlier moves keep it.
    private static int findTarget(ClusterStatusSnapshot now, Collection<ClusterMember> members) {
        DataReplicaPlacement placement = new DataReplicaPlacement(now);
        return members.stream()
                .filter(
                        member ->
                                member.replicaPreference()
                                        != ClusterMember.ReplicaPreference.ELSEWHERE)
                .filter(member -> !member.isLeaving() && !placement.isVoterInAll(member.node()))
                .filter(
                        member ->
                                member.replicaPreference() == ClusterMember.ReplicaPreference.WANTED
                                        || now.hasDataReplicas(member.node()))
                .min(
                        Comparator.comparing(
                                        (ClusterMember member) ->
                                                member.replicaPreference()
                                                        != ClusterMember.ReplicaPreference.WANTED)
                                .thenComparing(ClusterMember::node))
                .map(ClusterMember::node)
                .orElse(0);
    }

    /// Whether the other nodes have all the data, so that the move can no longer be cancelled.
    boolean isTransferComplete() {
        DataReplicaPlacement placement = new DataReplicaPlacement(snapshot);
        return snapshot.names().keySet().stream()
                        .filter(node -> node != from && placement.isVoterInAll(node))
                        .count()
                >= VoterPlan.REPLICAS;
    }

    /// Describes the progress, and what the operator can do if the move is stalled.
    String describe() {
        String source = snapshot.name(from);
        String undo = "To cancel the move: " + ReplicaMovePlan.undoCommand(snapshot, from);
        if (isTransferComplete()) {
            return "Other nodes have all replicas of %s, which releases its own%s."
                    .formatted(source, isReachable(from) ? "" : " when it is back");
        }
        if (to == 0) {
            return "The replicas of %s are waiting to move, but there is no target node yet. %s"
                    .formatted(source, undo);
        }
        return "The replicas of %s are moving to %s, which has %d of %d raft groups.%s"
                .formatted(
                        source,
                        snapshot.name(to),
                        new DataReplicaPlacement(snapshot).voterGroupCount(to),
                        new DataReplicaPlacement(snapshot).groupCount(),
                        isReachable(to)
                                ? ""
                                : " The target is unreachable: the move resumes when it is back. %s"
                                        .formatted(undo));
    }

    private boolean isReachable(int node) {
        return snapshot.reports().containsKey(node);
    }
}
