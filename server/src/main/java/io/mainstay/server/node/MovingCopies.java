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
record MovingCopies(ClusterPicture now, int from, int to) {

    /// @return null: none are on their way
    static @Nullable MovingCopies of(ClusterPicture now, Collection<ClusterMember> members) {
        return members.stream()
                .filter(member -> isGiving(now, member))
                .map(ClusterMember::node)
                .findFirst()
                .map(from -> new MovingCopies(now, from, taker(now, members)))
                .orElse(null);
    }

    /// Whether others are about to take a node's copies over.
    private static boolean isGiving(ClusterPicture now, ClusterMember member) {
        return member.replicaPreference() == ClusterMember.ReplicaPreference.ELSEWHERE && now.hasQueues(member.node());
    }

    /// Who lacks something: those that were wanted once keep that word.
    private static int taker(ClusterPicture now, Collection<ClusterMember> members) {
        QueueCopies copies = new QueueCopies(now);
        return members.stream()
                .filter(member -> member.replicaPreference() != ClusterMember.ReplicaPreference.ELSEWHERE)
                .filter(member -> !member.isLeaving() && !copies.isWhole(member.node()))
                .filter(
                        member ->
                                member.replicaPreference() == ClusterMember.ReplicaPreference.WANTED
                                        || now.hasQueues(member.node()))
                .min(
                        Comparator.comparing(
                                        (ClusterMember member) -> member.replicaPreference() != ClusterMember.ReplicaPreference.WANTED)
                                .thenComparing(ClusterMember::node))
                .map(ClusterMember::node)
                .orElse(0);
    }

    /// Whether the others have everything, so that nothing can be taken back.
    boolean isOver() {
        QueueCopies copies = new QueueCopies(now);
        return now.names().keySet().stream()
                        .filter(node -> node != from && copies.isWhole(node))
                        .count()
                >= VoterPlan.REPLICAS;
    }

    /// How far they are, and what people can do if it does not go on.
    String sentence() {
        String giving = now.name(from);
        if (isOver()) {
            return "Other nodes have all copies of %s, which lets go of its own%s."
                    .formatted(giving, isThere(from) ? "" : " when it is back");
        }
        String undo =
                "To have them stay: mainstay cluster move-copies %s --undo"
                        .formatted(ClusterPicture.inACommand(now.names(), from));
        if (to == 0) {
            return "The copies of %s are to move, and no other node takes them yet. %s"
                    .formatted(giving, undo);
        }
        return "The copies of %s move to %s, which has those of %d of %d raft groups.%s"
                .formatted(
                        giving,
                        now.name(to),
                        new QueueCopies(now).votes(to),
                        new QueueCopies(now).count(),
                        isThere(to)
                                ? ""
                                : " It is away: they move on when it is back. %s".formatted(undo));
    }

    private boolean isThere(int node) {
        return now.reports().containsKey(node);
    }
}
