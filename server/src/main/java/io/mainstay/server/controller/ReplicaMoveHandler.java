package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.NodeCapacity;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/// Handles operator requests to move data replicas from one node to another. *Data replicas* are a
/// node's replicas of the raft groups that hold durable queues, topics and transactions. See
/// [io.mainstay.head.base.ClusterAdmin] for the responses.
final class ReplicaMoveHandler {

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;

    ReplicaMoveHandler(ClusterManager cluster, ClusterStatusCollector collector) {
        this.cluster = cluster;
        this.collector = collector;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    CompletionStage<Map<String, Object>> plan(String from, String to) {
        return collector.collect().thenApply(now -> fields(now, plan(now, from, to)));
    }

    private ReplicaMovePlan plan(ClusterStatusSnapshot now, String from, String to) {
        if (from.isEmpty() != to.isEmpty()) {
            throw new IllegalStateException(
                    "Specify both the source and the target node, or neither.");
        }
        return from.isEmpty()
                ? ReplicaMovePlan.best(now, members())
                : ReplicaMovePlan.of(
                        now,
                        members(),
                        ClusterAdminService.resolveNodeId(now.names(), from),
                        ClusterAdminService.resolveNodeId(now.names(), to));
    }

    private Map<String, Object> fields(ClusterStatusSnapshot now, ReplicaMovePlan plan) {
        List<Object> moves = new ArrayList<>();
        for (ReplicaMovePlan.Move move : plan.moves()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("from", move.from());
            fields.put("fromName", now.name(move.from()));
            fields.put("to", move.to());
            fields.put("toName", now.name(move.to()));
            fields.put("why", move.reason());
            fields.put("steps", move.steps(now));
            moves.add(fields);
        }
        List<Object> nodes = new ArrayList<>();
        for (int node : now.reports().keySet()) {
            NodeCapacity capacity = now.capacity(node);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("node", node);
            fields.put("name", now.names().getOrDefault(node, ""));
            fields.put("copies", now.hasDataReplicas(node));
            fields.put("freeBytes", capacity.freeBytes());
            fields.put("journalBytes", capacity.journalBytes());
            fields.put("busyPercent", capacity.busyPercent());
            nodes.add(fields);
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("objection", plan.problem());
        fields.put("moves", moves);
        fields.put("nodes", nodes);
        return fields;
    }

    CompletionStage<Map<String, Object>> move(String from, String to) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            ReplicaMovePlan plan = plan(now, from, to);
                            if (!plan.problem().isEmpty() || plan.moves().isEmpty()) {
                                throw new IllegalStateException(
                                        plan.moves().isEmpty() && plan.problem().isEmpty()
                                                ? "The replicas are already well placed."
                                                : plan.problem());
                            }
                            ReplicaMovePlan.Move move = plan.moves().getFirst();
                            // The order matters: if the second step fails, another node acquires
                            // the replicas.
                            return cluster.setReplicaPreference(
                                            move.from(), ClusterMember.ReplicaPreference.ELSEWHERE)
                                    .thenCompose(
                                            source ->
                                                    cluster.setReplicaPreference(
                                                            move.to(),
                                                            ClusterMember.ReplicaPreference.WANTED))
                                    .thenApply(target -> fields(now, plan));
                        });
    }

    /// Cancels a move: the replicas stay on the source, and the target releases what it has
    /// acquired.
    CompletionStage<Map<String, Object>> cancel(String from) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), from);
                            ReplicaMoveProgress progress = ReplicaMoveProgress.of(now, members());
                            if (progress == null || progress.from() != nodeId) {
                                throw new IllegalStateException(
                                        "No replica move from %s is in progress."
                                                .formatted(now.name(nodeId)));
                            }
                            if (progress.isTransferComplete()) {
                                throw new IllegalStateException(
                                        "Too late to cancel: the other nodes have all the data. The replicas"
                                                + " can be moved back when this move has finished.");
                            }
                            CompletionStage<ClusterMember> reverted =
                                    cluster.setReplicaPreference(
                                            nodeId, ClusterMember.ReplicaPreference.AS_USUAL);
                            return (progress.to() == 0
                                            ? reverted
                                            : reverted.thenCompose(
                                                    done ->
                                                            cluster.setReplicaPreference(
                                                                    progress.to(),
                                                                    ClusterMember.ReplicaPreference
                                                                            .ELSEWHERE)))
                                    .thenApply(after -> Map.of("node", nodeId));
                        });
    }
}
