package io.mainstay.server.controller;

import static io.mainstay.server.controller.ReplicaMovePlan.ANY_NODE;

import io.mainstay.head.base.status.NodeCapacityJson;
import io.mainstay.head.base.status.NodeNumberJson;
import io.mainstay.head.base.status.ReplicaMoveJson;
import io.mainstay.head.base.status.ReplicaPlanJson;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.NodeCapacity;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// Handles operator requests to move data replicas from one node to another. *Data replicas* are a
/// node's replicas of the raft groups that hold durable queues, topics and transactions. See
/// [io.mainstay.head.base.ClusterAdmin] for the responses.
final class ReplicaMoveHandler {

    private final ClusterStatusCollector collector;
    private final ReplicaMover mover;

    ReplicaMoveHandler(ClusterStatusCollector collector, ReplicaMover mover) {
        this.collector = collector;
        this.mover = mover;
    }

    CompletionStage<ReplicaPlanJson> plan(String from, String to) {
        return collector.collect().thenApply(now -> toJson(now, mover.plan(now, from, to)));
    }

    private ReplicaPlanJson toJson(ClusterStatusSnapshot now, ReplicaMovePlan plan) {
        List<ReplicaMoveJson> moves = new ArrayList<>();
        for (ReplicaMovePlan.Move move : plan.moves()) {
            moves.add(
                    new ReplicaMoveJson(
                            move.from(),
                            move.from() == ANY_NODE ? "the fullest nodes" : now.name(move.from()),
                            move.to(),
                            move.to() == ANY_NODE ? "the other nodes" : now.name(move.to()),
                            move.reason(),
                            mover.steps(now, move)));
        }
        List<NodeCapacityJson> nodes = new ArrayList<>();
        for (int node : now.reports().keySet()) {
            NodeCapacity capacity = now.capacity(node);
            nodes.add(
                    new NodeCapacityJson(
                            node,
                            now.names().getOrDefault(node, ""),
                            now.hasDataReplicas(node),
                            capacity.freeBytes(),
                            capacity.journalBytes(),
                            capacity.busyPercent()));
        }
        return new ReplicaPlanJson(plan.problem(), moves, nodes);
    }

    CompletionStage<ReplicaPlanJson> move(String from, String to) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            ReplicaMovePlan plan = mover.plan(now, from, to);
                            if (!plan.problem().isEmpty() || plan.moves().isEmpty()) {
                                throw new IllegalStateException(
                                        plan.moves().isEmpty() && plan.problem().isEmpty()
                                                ? "The replicas are already well placed."
                                                : plan.problem());
                            }
                            return mover.start(plan.moves().getFirst())
                                    .thenApply(_ -> toJson(now, plan));
                        });
    }

    CompletionStage<NodeNumberJson> cancel(String from) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), from);
                            return mover.cancel(now, nodeId)
                                    .thenApply(_ -> new NodeNumberJson(nodeId));
                        });
    }
}
