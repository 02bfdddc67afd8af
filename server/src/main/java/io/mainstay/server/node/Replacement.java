package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// What happens if another node takes the place of one.
///
/// @param objection why it cannot be, a sentence; empty if it can
/// @param needsMachine whether a new machine must join for it
/// @param losesData whether something is on that node only: it stays until that is gone, or somebody says that it may be lost
/// @param stay how many nodes must stay before it goes
/// @param steps what will happen, a sentence each
record Replacement(
        String objection, boolean needsMachine, boolean losesData, int stay, List<String> steps) {

    /// @param alone queues that are on this node only
    static Replacement of(
            ClusterPicture now, Collection<ClusterMember> members, int node, List<String> alone) {
        String name = now.name(node);
        List<String> others =
                members.stream()
                        .filter(member -> member.isLeaving() && member.node() != node)
                        .map(member -> now.name(member.node()))
                        .toList();
        if (!others.isEmpty()) {
            return refused("%s is being replaced: one at a time.".formatted(others.getFirst()));
        }
        if (now.state() == ClusterPicture.State.HALTED) {
            return refused(now.verdict());
        }
        int stay =
                members.stream()
                        .filter(member -> member.node() == node)
                        .mapToInt(ClusterMember::requiredRemainingNodes)
                        .filter(known -> known > 0)
                        .findFirst()
                        .orElse(VoterPlan.requiredRemainingNodes(now.names().size()));
        boolean needsMachine = now.names().size() - 1 < stay;
        List<String> steps = new ArrayList<>();
        steps.add(
                needsMachine
                        ? "A new machine joins: with the next invitation."
                        : "%s takes its place.".formatted(spare(now, node)));
        int leads = now.leads(node);
        if (leads > 0) {
            steps.add(
                    "The others take over the %d raft groups that %s leads."
                            .formatted(leads, name));
        }
        steps.add(
                "The new one gets copies of everything. Until it has them "
                        + (now.reports().containsKey(node)
                                ? "%s keeps its own, and its %d votes."
                                        .formatted(name, votes(now, node))
                                : "no other node may be lost."));
        if (!alone.isEmpty()) {
            steps.add(Removal.alone(alone));
        }
        steps.add(
                "Then %s is taken out. %s"
                        .formatted(
                                name,
                                now.reports().containsKey(node)
                                        ? "Its process ends, and does not start again on its data directory."
                                        : "Should it start again, it ends and does not come back."));
        return new Replacement("", needsMachine, !alone.isEmpty(), stay, steps);
    }

    /// Raft groups in which the node has a vote.
    static long votes(ClusterPicture now, int node) {
        return now.groups().values().stream()
                .filter(group -> group.voters().contains(node))
                .count();
    }

    /// Nodes that have no copies yet.
    private static String spare(ClusterPicture now, int node) {
        String spares =
                now.names().keySet().stream()
                        .filter(each -> each != node && !now.hasQueues(each))
                        .map(now::name)
                        .collect(Collectors.joining(" or "));
        return spares.isEmpty() ? "One of the others" : spares;
    }

    private static Replacement refused(String why) {
        return new Replacement(why, false, false, 0, List.of());
    }
}
