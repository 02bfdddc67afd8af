package io.mainstay.server.node;

import java.util.ArrayList;
import java.util.List;

/// What happens if a node is taken out of the cluster for good.
///
/// @param problem why it cannot be, a sentence; empty if it can
/// @param losesData whether something is on no other node, as far as is known: only who says so may
///     go on
/// @param steps what will happen, a sentence each
record NodeRemovalPlan(String problem, boolean losesData, List<String> steps) {

    static final String DATA_LOSS_WARNING =
            "What its queues, topics and transactions hold is on no other node and is lost with it.";

    private static final int MAX_LISTED = 5;

    /// Of queues that go with a node.
    static String describeLostQueues(List<String> queues) {
        return "%d queues have their only copy there and go with it: %s%s."
                .formatted(
                        queues.size(),
                        String.join(", ", queues.subList(0, Math.min(MAX_LISTED, queues.size()))),
                        queues.size() > MAX_LISTED ? " and others" : "");
    }

    /// @param singleReplicaQueues queues that are on this node only
    /// @param voterCount how many nodes vote in a cluster of so many
    static NodeRemovalPlan of(
            ClusterStatusSnapshot now,
            int node,
            List<String> singleReplicaQueues,
            java.util.function.IntUnaryOperator voterCount) {
        String name = now.name(node);
        if (now.names().size() == 1) {
            return rejected("%s is the only node.".formatted(name));
        }
        if (!now.canStop(node)) {
            return rejected(
                    "Without %s nothing could be changed, since %s."
                            .formatted(name, now.quorumLossReason(node)));
        }
        List<RaftGroupReport> all = List.copyOf(now.groups().values());
        long votes = all.stream().filter(group -> group.voters().contains(node)).count();
        boolean hasOnlyReplica =
                all.stream().anyMatch(group -> group.voters().equals(List.of(node)))
                        // Those that nobody tells of are where nobody answers.
                        || !now.reports().containsKey(node)
                                && all.stream().noneMatch(RaftGroupReport::isDataGroup);
        int remaining = now.names().size() - 1;
        List<String> steps = new ArrayList<>();
        steps.add(
                "The others listen to %s no more, and take over the %d raft groups that it leads."
                        .formatted(name, now.leaderCount(node)));
        steps.add(
                "It loses its vote in %d raft groups; of the %d nodes that stay %d %s."
                        .formatted(
                                votes,
                                remaining,
                                voterCount.applyAsInt(remaining),
                                voterCount.applyAsInt(remaining) == 1 ? "votes" : "vote"));
        if (!singleReplicaQueues.isEmpty()) {
            steps.add(describeLostQueues(singleReplicaQueues));
        }
        if (hasOnlyReplica) {
            steps.add(DATA_LOSS_WARNING);
        }
        steps.add(
                now.reports().containsKey(node)
                        ? "Its process ends, and does not start again on its data directory."
                        : "It is away: should it start again, it ends and does not come back.");
        return new NodeRemovalPlan("", hasOnlyReplica || !singleReplicaQueues.isEmpty(), steps);
    }

    private static NodeRemovalPlan rejected(String reason) {
        return new NodeRemovalPlan(reason, false, List.of());
    }
}
