package io.mainstay.server.controller;

import io.mainstay.head.base.status.NodeNumberJson;
import io.mainstay.head.base.status.ReplacementJson;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;

import java.util.Collection;
import java.util.concurrent.CompletionStage;

/// Handles operator requests to replace a node, as planned by [NodeReplacementPlan]. See
/// [io.mainstay.head.base.ClusterAdmin] for the responses.
final class NodeReplacementHandler {

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;
    private final GroupContents contents;

    NodeReplacementHandler(
            ClusterManager cluster, ClusterStatusCollector collector, GroupContents contents) {
        this.cluster = cluster;
        this.collector = collector;
        this.contents = contents;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    CompletionStage<ReplacementJson> planReplacement(String node) {
        return collector
                .collect()
                .thenApply(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), node);
                            return toJson(
                                    now,
                                    nodeId,
                                    NodeReplacementPlan.of(now, members(), nodeId, contents));
                        });
    }

    private static ReplacementJson toJson(
            ClusterStatusSnapshot now, int node, NodeReplacementPlan plan) {
        return new ReplacementJson(
                node,
                now.names().getOrDefault(node, ""),
                plan.problem(),
                plan.needsNewMachine(),
                plan.loss().isAny(),
                NodeReplacementPlan.voterGroupCount(now, node),
                plan.steps());
    }

    CompletionStage<ReplacementJson> replace(String node, boolean allowDataLoss) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), node);

                            NodeReplacementPlan plan =
                                    NodeReplacementPlan.of(now, members(), nodeId, contents);
                            if (!plan.problem().isEmpty()) {
                                throw new IllegalStateException(plan.problem());
                            }
                            plan.loss().requireAccepted(allowDataLoss);
                            return cluster.replace(
                                            nodeId, plan.minRemainingNodes(), plan.loss().isAny())
                                    .thenApply(member -> toJson(now, nodeId, plan));
                        });
    }

    CompletionStage<NodeNumberJson> cancel(String node) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), node);
                            return cluster.replace(nodeId, 0, false)
                                    .thenApply(member -> new NodeNumberJson(nodeId));
                        });
    }
}
