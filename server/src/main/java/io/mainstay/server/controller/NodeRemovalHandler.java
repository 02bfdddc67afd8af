package io.mainstay.server.controller;

import io.mainstay.head.base.status.RemovalJson;
import io.mainstay.head.base.status.RemovedNodeJson;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Handles operator requests to remove a node, as planned by [NodeRemovalPlan]. See
/// [io.mainstay.head.base.ClusterAdmin] for the responses.
///
/// @param self this node's raft id
record NodeRemovalHandler(
        ClusterManager cluster,
        ClusterStatusCollector collector,
        GroupContents contents,
        int self) {

    /// With the collection that follows, this stays below the CLI's default timeout.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(4);

    /// A node that is missing from the snapshot is removed without moving its replicas, so one that
    /// is only busy gets time to respond first.
    private CompletionStage<ClusterStatusSnapshot> collect(String name, boolean evacuate) {
        Map<Integer, String> names = cluster.members().names();
        if (!evacuate || names.size() <= 1) {
            return collector.collect();
        }
        return CompletableFuture.completedFuture(name)
                .thenApply(given -> ClusterAdminService.resolveNodeId(names, given))
                .thenCompose(node -> collector.awaitResponse(node, RESPONSE_TIMEOUT))
                .thenCompose(_ -> collector.collect());
    }

    CompletionStage<RemovalJson> plan(String name, boolean evacuate) {
        return collect(name, evacuate)
                .thenApply(
                        now -> {
                            int node = ClusterAdminService.resolveNodeId(now.names(), name);
                            NodeRemovalPlan plan = plan(now, node, evacuate);
                            return new RemovalJson(
                                    node,
                                    now.names().getOrDefault(node, ""),
                                    plan.problem(),
                                    plan.losesData(),
                                    plan.steps());
                        });
    }

    private NodeRemovalPlan plan(ClusterStatusSnapshot now, int node, boolean evacuate) {
        return evacuate
                ? NodeRemovalPlan.evacuating(
                        now, cluster.members().byNode().values(), node, contents)
                : NodeRemovalPlan.immediate(now, node, contents);
    }

    CompletionStage<RemovedNodeJson> remove(String name, boolean allowDataLoss, boolean evacuate) {
        return collect(name, evacuate)
                .thenCompose(
                        now ->
                                remove(
                                        now,
                                        ClusterAdminService.resolveNodeId(now.names(), name),
                                        allowDataLoss,
                                        evacuate));
    }

    private CompletionStage<RemovedNodeJson> remove(
            ClusterStatusSnapshot now, int node, boolean allowDataLoss, boolean evacuate) {
        if (node == self && now.names().size() > 1) {
            throw new IllegalStateException(
                    "A node cannot remove itself: send the request to another node (--server).");
        }
        NodeRemovalPlan plan = plan(now, node, evacuate);
        if (!plan.problem().isEmpty()) {
            throw new IllegalStateException(plan.problem());
        }
        plan.loss().requireAccepted(allowDataLoss);
        CompletionStage<ClusterMember> changed =
                plan.evacuates()
                        ? cluster.replace(
                                node, NodeRemovalPlan.MIN_REMAINING_NODES, plan.losesData())
                        : cluster.remove(node, allowDataLoss);
        return changed.thenApply(
                member -> new RemovedNodeJson(node, member.name(), plan.evacuates()));
    }
}
