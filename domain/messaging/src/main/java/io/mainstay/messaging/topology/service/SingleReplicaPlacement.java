package io.mainstay.messaging.topology.service;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.topology.rules.ReplicaCountRules;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Chooses the node for a durable queue with a single replica, below format level 5.
///
/// @param localNode this node's raft id
/// @param reachableNodes supplies the raft ids of the other reachable nodes
record SingleReplicaPlacement(int localNode, Supplier<Set<Integer>> reachableNodes) {

    /// Returns the node for the queue, or `null` if the queue is replicated or already exists.
    @Nullable Integer chooseNode(DeclareQueue request, TopologyView view) {
        VhostView vhost = view.vhost(request.vhost());
        if (vhost == null
                || vhost.queue(request.name()) != null
                || ReplicaCountRules.requestedFactor(request, vhost) != 1) {
            return null;
        }
        return ReplicaCountRules.isClientLocal(request, vhost, 1)
                ? localNode
                : leastLoadedNode(view);
    }

    private int leastLoadedNode(TopologyView view) {
        Map<Integer, Integer> queueCounts = new HashMap<>();
        for (VhostView vhost : view.vhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (GroupKind.SINGLE.has(queue.group())) {
                    queueCounts.merge(GroupKind.ownerNode(queue.group()), 1, Integer::sum);
                }
            }
        }
        int best = localNode;
        for (int node : reachableNodes.get()) {
            if (queueCounts.getOrDefault(node, 0) < queueCounts.getOrDefault(best, 0)) {
                best = node;
            }
        }
        return best;
    }
}
