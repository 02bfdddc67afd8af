package io.mainstay.server.controller;

import io.mainstay.cli.QuantityFormatter;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Describes the effects of permanently removing a node from the cluster.
///
/// @param problem the reason why the node cannot be removed; empty if it can
/// @param loss the data that exists only on this node; the operator must accept its loss
/// @param evacuates whether the node stays until its replicas have moved to other nodes
/// @param steps one message per step
public record NodeRemovalPlan(
        String problem, DataLoss loss, boolean evacuates, List<String> steps) {

    /// Unlike a replacement, a removal waits for no new node.
    static final int MIN_REMAINING_NODES = 1;

    public boolean losesData() {
        return loss.isAny();
    }

    /// Plans a removal that first moves the node's replicas, or an [#immediate] one if they cannot
    /// move.
    public static NodeRemovalPlan evacuating(
            ClusterStatusSnapshot now,
            Collection<ClusterMember> members,
            int node,
            GroupContents contents) {
        DataReplicaPlacement placement = new DataReplicaPlacement(now);
        int targets = placement.targets(members, node).size();
        if (!now.reports().containsKey(node)
                || !now.hasDataReplicas(node)
                || targets == 0
                || !now.canStop(node)) {
            return immediate(now, node, contents);
        }
        for (ClusterMember member : members) {
            if (member.node() != node && member.requiredRemainingNodes() > MIN_REMAINING_NODES) {
                return rejected(
                        "%s is being replaced: wait until that has finished."
                                .formatted(now.name(member.node())));
            }
        }
        List<Integer> others =
                VoterPlan.remainingNodes(members).stream().filter(other -> other != node).toList();
        int needed = Math.min(placement.maxReplicas(node), VoterPlan.voterCount(others.size()));
        if (others.stream().filter(placement::mayHost).count() < needed) {
            return rejected(
                    "The replicas of %s need %d other nodes that accept replicas: add or start a node, or pass --now to continue with fewer replicas."
                            .formatted(now.name(node), needed));
        }
        DataLoss loss = DataLoss.afterMoves(now, node, contents);
        List<String> steps = new ArrayList<>();
        steps.add(
                "The other nodes take over the %s of %s, and the %s that it leads."
                        .formatted(
                                QuantityFormatter.plural(
                                        placement.voterGroupCount(node), "data replica"),
                                now.name(node),
                                QuantityFormatter.plural(now.leaderCount(node), "raft group")));
        if (targets < placement.maxReplicas(node)) {
            steps.add(
                    "Too few nodes remain for %d replicas, so some data groups will tolerate fewer failures."
                            .formatted(placement.maxReplicas(node)));
        }
        steps.addAll(loss.messages());
        steps.add("Then it is removed. " + describeExit(now, node));
        return new NodeRemovalPlan("", loss, true, steps);
    }

    /// Plans a removal that takes effect at once.
    public static NodeRemovalPlan immediate(
            ClusterStatusSnapshot now, int node, GroupContents contents) {
        String name = now.name(node);
        if (now.names().size() == 1) {
            return rejected("%s is the only node.".formatted(name));
        }
        List<Integer> halted = now.dataGroupsHaltedBy(node);
        if (!now.canStop(node) && halted.isEmpty()) {
            return rejected(
                    "Without %s the cluster would lose its quorum, since %s. 'mainstay cluster status --groups' shows which raft groups need it."
                            .formatted(name, now.messages().quorumLossReason(node)));
        }
        int remaining = now.names().size() - 1;
        int voters = VoterPlan.voterCount(remaining);
        List<String> steps = new ArrayList<>();
        steps.add(
                "The other nodes stop accepting %s and take over the %s that it leads."
                        .formatted(
                                name,
                                QuantityFormatter.plural(now.leaderCount(node), "raft group")));
        steps.add(
                "It stops being a voter in %d raft groups; of the %d remaining nodes, %d %s."
                        .formatted(
                                NodeReplacementPlan.voterGroupCount(now, node),
                                remaining,
                                voters,
                                voters == 1 ? "is a voter" : "are voters"));
        if (now.hasDataReplicas(node)) {
            steps.add("Its data groups lack a replica until another node has rebuilt it.");
        }
        DataLoss loss = DataLoss.withoutMoves(now, node, contents, halted);
        steps.addAll(loss.messages());
        steps.add(describeExit(now, node));
        return new NodeRemovalPlan("", loss, false, steps);
    }

    static String describeExit(ClusterStatusSnapshot now, int node) {
        return now.reports().containsKey(node)
                ? "Its process exits and cannot be restarted on its data directory."
                : "If it restarts, it exits and does not rejoin.";
    }

    private static NodeRemovalPlan rejected(String reason) {
        return new NodeRemovalPlan(reason, DataLoss.NONE, false, List.of());
    }
}
