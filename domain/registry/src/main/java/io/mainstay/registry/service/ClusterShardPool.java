package io.mainstay.registry.service;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.registry.shard.ShardContext;

import java.util.List;

/// Decides how many shards the registry of a cluster has, and requests them.
///
/// @param maxUnshardedNodes see `registry.shard-above-nodes`
record ClusterShardPool(DomainContext context, int maxUnshardedNodes)
        implements ShardContext.ShardPool {
    private static final NodePool POOL = NodePool.shared(NodeRole.SERVICES);

    /// With two, a replica of a failed node adds a sixth to the node that takes it.
    private static final int SHARDS_PER_NODE = 2;

    @Override
    public List<DataGroup> shards() {
        DataGroups groups = context.dataGroups().view();
        return groups.requestedShards().isEmpty() ? List.of() : groups.shards(POOL);
    }

    @Override
    public boolean grow() {
        DataGroups groups = context.dataGroups().view();
        List<ClusterMember> members =
                context.services().get(ClusterManager.class).members().byNode().values().stream()
                        .filter(member -> !member.isLeaving())
                        .toList();
        List<ClusterMember> hosts =
                members.stream()
                        .filter(
                                member ->
                                        groups.acceptsReplicas().getOrDefault(member.node(), false))
                        .toList();
        int wanted = groups.requestedShards().getOrDefault(POOL, 0);
        if (members.size() > maxUnshardedNodes && hosts.size() >= DataGroups.DEFAULT_FACTOR) {
            long nodes = hosts.stream().filter(member -> member.roles().isIn(POOL)).count();
            wanted =
                    Math.max(
                            wanted,
                            Math.clamp(SHARDS_PER_NODE * nodes, SHARDS_PER_NODE, SlotMap.SLOTS));
            context.services().get(PlacementService.class).requestShards(POOL, wanted);
        }
        return shards().size() >= wanted;
    }
}
