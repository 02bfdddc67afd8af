package io.mainstay.server.controller;

import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import java.util.ArrayList;
import java.util.List;

/// Describes the effects of permanently removing a node from the cluster.
///
/// @param problem the reason why the node cannot be removed; empty if it can
/// @param losesData whether, as far as is known, some data exists only on this node; the operator
///     must then accept the loss
/// @param steps one message per step
public record NodeRemovalPlan(String problem, boolean losesData, List<String> steps) {

    static final String DATA_LOSS_WARNING =
            "The data of its queues, topics and transactions is on no other node and will be lost.";

    private static final int MAX_LISTED = 5;

    /// Describes the queues that are lost with a node.
    static String describeLostQueues(List<String> queues) {
        return "%d queues have their only replica on that node and will be lost: %s%s."
                .formatted(
                        queues.size(),
                        String.join(", ", queues.subList(0, Math.min(MAX_LISTED, queues.size()))),
                        queues.size() > MAX_LISTED ? " and others" : "");
    }

    /// @param singleReplicaQueues the queues that exist only on this node
    /// @param voterCount returns the number of voters for a cluster size
    public static NodeRemovalPlan of(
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
                    "Without %s the cluster would lose its quorum, since %s."
                            .formatted(name, now.messages().quorumLossReason(node)));
        }
        List<RaftGroupReport> all = List.copyOf(now.groups().values());
        long votes = all.stream().filter(group -> group.voters().contains(node)).count();
        boolean hasOnlyReplica =
                all.stream().anyMatch(group -> group.voters().equals(List.of(node)))
                        // If no node reports a data group, the data groups are on the unreachable
                        // node.
                        || !now.reports().containsKey(node)
                                && all.stream().noneMatch(RaftGroupReport::isDataGroup);
        int remaining = now.names().size() - 1;
        List<String> steps = new ArrayList<>();
        steps.add(
                "The other nodes stop accepting %s and take over the %d raft groups that it leads."
                        .formatted(name, now.leaderCount(node)));
        steps.add(
                "It stops being a voter in %d raft groups; of the %d remaining nodes, %d %s."
                        .formatted(
                                votes,
                                remaining,
                                voterCount.applyAsInt(remaining),
                                voterCount.applyAsInt(remaining) == 1
                                        ? "is a voter"
                                        : "are voters"));
        if (!singleReplicaQueues.isEmpty()) {
            steps.add(describeLostQueues(singleReplicaQueues));
        }
        if (hasOnlyReplica) {
            steps.add(DATA_LOSS_WARNING);
        }
        steps.add(
                now.reports().containsKey(node)
                        ? "Its process exits and cannot be restarted on its data directory."
                        : "It is unreachable: if it restarts, it exits and does not rejoin.");
        return new NodeRemovalPlan("", hasOnlyReplica || !singleReplicaQueues.isEmpty(), steps);
    }

    private static NodeRemovalPlan rejected(String reason) {
        return new NodeRemovalPlan(reason, false, List.of());
    }
}
