package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Describes the effects of replacing a node with another one.
///
/// @param problem the reason why the node cannot be replaced; empty if it can
/// @param needsNewMachine whether a new machine must join first
/// @param loss the data that exists only on that node; the node stays until that data is
///     deleted or the operator accepts the loss
/// @param minRemainingNodes the number of other nodes that must exist before the node is removed
/// @param steps one message per step
record NodeReplacementPlan(
        String problem,
        boolean needsNewMachine,
        DataLoss loss,
        int minRemainingNodes,
        List<String> steps) {

    static NodeReplacementPlan of(
            ClusterStatusSnapshot now,
            Collection<ClusterMember> members,
            int node,
            GroupContents contents) {
        String name = now.name(node);
        List<String> leaving =
                members.stream()
                        .filter(member -> member.isLeaving() && member.node() != node)
                        .map(member -> now.name(member.node()))
                        .toList();
        if (!leaving.isEmpty()) {
            return rejected(
                    "%s is leaving the cluster: wait until that has finished."
                            .formatted(leaving.getFirst()));
        }
        if (now.state() == ClusterStatusSnapshot.State.HALTED && !now.canStop(node)) {
            return rejected(now.messages().summary());
        }
        int minRemainingNodes =
                members.stream()
                        .filter(member -> member.node() == node)
                        .mapToInt(ClusterMember::requiredRemainingNodes)
                        .filter(known -> known > 0)
                        .findFirst()
                        .orElse(VoterPlan.requiredRemainingNodes(now.names().size()));
        DataReplicaPlacement placement = new DataReplicaPlacement(now);
        if (placement.targets(members, node).size() < placement.maxReplicas(node)) {
            // The other members cannot host all its replicas.
            minRemainingNodes = Math.max(minRemainingNodes, now.names().size());
        }
        boolean needsNewMachine = now.names().size() - 1 < minRemainingNodes;
        List<String> steps = new ArrayList<>();
        steps.add(
                needsNewMachine
                        ? "A new machine joins with the next invitation."
                        : "The other nodes take its place.");
        int leaderCount = now.leaderCount(node);
        if (leaderCount > 0) {
            steps.add(
                    "The other nodes take over the %d raft groups that %s leads."
                            .formatted(leaderCount, name));
        }
        steps.add(
                "Its %d data replicas are rebuilt elsewhere. Until they have caught up, "
                                .formatted(placement.voterGroupCount(node))
                        + (now.reports().containsKey(node)
                                ? "%s keeps its replicas and remains a voter in %d raft groups."
                                        .formatted(name, voterGroupCount(now, node))
                                : "no other node may be lost."));
        DataLoss loss =
                !now.reports().containsKey(node)
                        ? DataLoss.withoutMoves(now, node, contents, List.of())
                        : DataLoss.afterMoves(now, node, contents);
        steps.addAll(loss.messages());
        steps.add(
                "Then %s is removed. %s".formatted(name, NodeRemovalPlan.describeExit(now, node)));
        return new NodeReplacementPlan("", needsNewMachine, loss, minRemainingNodes, steps);
    }

    /// Returns the number of raft groups in which the node is a voter.
    static long voterGroupCount(ClusterStatusSnapshot now, int node) {
        return now.groups().values().stream()
                .filter(group -> group.voters().contains(node))
                .count();
    }

    private static NodeReplacementPlan rejected(String reason) {
        return new NodeReplacementPlan(reason, false, DataLoss.NONE, 0, List.of());
    }
}
