package io.mainstay.messaging.topology.service;

import io.mainstay.common.NamespaceName;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupProvisioner;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclarePlacedQueue;
import io.mainstay.messaging.topology.rules.ReplicaCountRules;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/// Prepares the placement of a durable queue in a data group. The state machine chooses the group,
/// so that concurrent declarations spread evenly. Thread-safe.
///
/// @param leaders returns a group's reachable leader, or -1
public record QueuePlacer(
        int localNode,
        Supplier<DataGroups> dataGroups,
        GroupProvisioner provisioner,
        IntUnaryOperator leaders) {

    /// Completes with the command once there are groups with the queue's replication factor.
    CompletableFuture<DeclarePlacedQueue> prepare(DeclareQueue request, VhostView vhost) {
        int requested = ReplicaCountRules.requestedFactor(request, vhost);
        if (vhost.queue(request.name()) != null) {
            return CompletableFuture.completedFuture(
                    new DeclarePlacedQueue(requested, List.of(), request));
        }
        NodePool wanted = new NodePool(NodeRole.QUEUES, NamespaceName.ofVhost(request.vhost()));
        return provisioner
                .ensureGroups(requested, wanted)
                .thenApply(
                        factor -> {
                            boolean isLocal =
                                    ReplicaCountRules.isClientLocal(request, vhost, factor);
                            return new DeclarePlacedQueue(
                                    factor, avoidedGroups(factor, wanted, isLocal), request);
                        });
    }

    /// Avoids the groups without a leader. For a client-local queue, avoids all that this node does
    /// not lead, if it leads any. Client-local queues with one replica share the first such group,
    /// which makes a transaction over them atomic.
    private List<Integer> avoidedGroups(int factor, NodePool wanted, boolean isClientLocal) {
        Map<Integer, Integer> leaderByGroup = new TreeMap<>();
        DataGroups groups = dataGroups.get();
        for (DataGroup group : groups.withFactor(factor, groups.poolFor(factor, wanted))) {
            leaderByGroup.put(group.id(), leaders.applyAsInt(group.id()));
        }
        boolean staysLocal = isClientLocal && leaderByGroup.containsValue(localNode);
        if (staysLocal && factor == 1) {
            leaderByGroup.values().remove(localNode);
        } else {
            leaderByGroup
                    .values()
                    .removeIf(leader -> staysLocal ? leader == localNode : leader >= 0);
        }
        return List.copyOf(leaderByGroup.keySet());
    }
}
