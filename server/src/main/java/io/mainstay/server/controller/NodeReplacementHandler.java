package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    CompletionStage<Map<String, Object>> planReplacement(String node) {
        return collector
                .collect()
                .thenApply(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), node);
                            return fields(
                                    now,
                                    nodeId,
                                    NodeReplacementPlan.of(
                                            now,
                                            members(),
                                            nodeId,
                                            singleReplicaQueues.apply(nodeId)));
                        });
    }

    private static Map<String, Object> fields(
            ClusterStatusSnapshot now, int node, NodeReplacementPlan plan) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", node);
        fields.put("name", now.names().getOrDefault(node, ""));
        fields.put("objection", plan.problem());
        fields.put("needsMachine", plan.needsNewMachine());
        fields.put("losesData", plan.losesData());
        fields.put("votes", NodeReplacementPlan.voterGroupCount(now, node));
        fields.put("steps", plan.steps());
        return fields;
    }

    CompletionStage<Map<String, Object>> replace(
            String node, boolean cancel, boolean allowDataLoss) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), node);
                            if (cancel) {
                                return cluster.replace(nodeId, 0, false)
                                        .thenApply(member -> Map.of("node", nodeId));
                            }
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
                                    .thenApply(member -> fields(now, nodeId, plan));
                        });
    }
}
