package io.mainstay.server.controller;

import io.mainstay.head.base.status.NodeNumberJson;
import io.mainstay.head.base.status.ReplacementJson;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/// Handles operator requests to replace a node, as planned by [NodeReplacementPlan]. See
/// [io.mainstay.head.base.ClusterAdmin] for the responses.
final class NodeReplacementHandler {

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;
    private final IntFunction<List<String>> singleReplicaQueues;

    /// @param singleReplicaQueues returns the names of the queues whose only replica is on a given
    ///     node
    NodeReplacementHandler(
            ClusterManager cluster,
            ClusterStatusCollector collector,
            IntFunction<List<String>> singleReplicaQueues) {
        this.cluster = cluster;
        this.collector = collector;
        this.singleReplicaQueues = singleReplicaQueues;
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
                                    NodeReplacementPlan.of(
                                            now,
                                            members(),
                                            nodeId,
                                            singleReplicaQueues.apply(nodeId)));
                        });
    }

    private static ReplacementJson toJson(
            ClusterStatusSnapshot now, int node, NodeReplacementPlan plan) {
        return new ReplacementJson(
                node,
                now.names().getOrDefault(node, ""),
                plan.problem(),
                plan.needsNewMachine(),
                plan.losesData(),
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
                                    NodeReplacementPlan.of(
                                            now,
                                            members(),
                                            nodeId,
                                            singleReplicaQueues.apply(nodeId));
                            if (!plan.problem().isEmpty()) {
                                throw new IllegalStateException(plan.problem());
                            }
                            if (plan.losesData() && !allowDataLoss) {
                                throw new IllegalStateException(
                                        NodeRemovalPlan.describeLostQueues(
                                                        singleReplicaQueues.apply(nodeId))
                                                + " Pass --lose-data to accept the loss.");
                            }
                            return cluster.replace(nodeId, plan.minRemainingNodes(), allowDataLoss)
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
