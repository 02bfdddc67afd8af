package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;

/// Copies of queues that are on their way from one node to another, since people asked for it.
///
/// @param from has them until all are elsewhere
/// @param to 0: no node gets them yet
record ReplicaMoveProgress(ClusterStatusSnapshot snapshot, int from, int to) {

    /// @return null: none are on their way
    static @Nullable ReplicaMoveProgress of(ClusterStatusSnapshot now, Collection<ClusterMember> members) {
        return members.stream()
                .filter(member -> isSource(now, member))
                .map(ClusterMember::node)
                .findFirst()
                .map(from -> new ReplicaMoveProgress(now, from, findTarget(now, members)))
                .orElse(null);
    }

    /// Whether others are about to take a node's copies over.
    private static boolean isSource(ClusterStatusSnapshot now, ClusterMember member) {
        return member.replicaPreference() == ClusterMember.ReplicaPreference.ELSEWHERE && now.hasDataReplicas(member.node());
    }

    /// Who lacks something: those that were wanted once keep that word.
    private static int findTarget(ClusterStatusSnapshot now, Collection<ClusterMember> members) {
        DataReplicaPlacement placement = new DataReplicaPlacement(now);
        return members.stream()
                .filter(member -> member.replicaPreference() != ClusterMember.ReplicaPreference.ELSEWHERE)
                .filter(member -> !member.isLeaving() && !placement.isVoterInAll(member.node()))
                .filter(
                        member ->
                                member.replicaPreference() == ClusterMember.ReplicaPreference.WANTED
                                        || now.hasDataReplicas(member.node()))
                .min(
                        Comparator.comparing(
                                        (ClusterMember member) -> member.replicaPreference() != ClusterMember.ReplicaPreference.WANTED)
                                .thenComparing(ClusterMember::node))
                .map(ClusterMember::node)
                .orElse(0);
    }

    /// Whether the others have everything, so that nothing can be taken back.
    boolean isTransferComplete() {
        DataReplicaPlacement placement = new DataReplicaPlacement(snapshot);
        return snapshot.names().keySet().stream()
                        .filter(node -> node != from && placement.isVoterInAll(node))
                        .count()
                >= VoterPlan.REPLICAS;
    }

    /// How far they are, and what people can do if it does not go on.
    String describe() {
        String source = snapshot.name(from);
        if (isTransferComplete()) {
            return "Other nodes have all replicas of %s, which releases its own%s."
                    .formatted(source, isReachable(from) ? "" : " when it is back");
        }
        String undo =
                "To cancel the move: mainstay cluster move-copies %s --undo"
                        .formatted(ClusterStatusSnapshot.commandLineName(snapshot.names(), from));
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
                                : " The target is unreachable: the move resumes when it is back. %s".formatted(undo));
    }

    private boolean isReachable(int node) {
        return snapshot.reports().containsKey(node);
    }
}
