package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;

import java.io.IOException;

/// Chooses the [ReplicaMover] for the cluster's format level. Thread-safe.
///
/// Only this class refers to [WholeNodeMover] and its parts, which are needed while a cluster can
/// contain nodes of release 0.2.0.
public final class ReplicaMovers {

    private final PlacementMachine placement;
    private final ReplicaMover perGroup;
    private final ReplicaMover wholeNode;

    /// @param acceptsReplicas whether this node may host data replicas
    public ReplicaMovers(
            ClusterManager cluster,
            RaftGroups groups,
            PlacementMachine placement,
            PlacementService controller,
            ClusterStatusCollector collector,
            boolean acceptsReplicas,
            DataListeners listeners) {
        this.placement = placement;
        this.perGroup = new PerGroupMover(cluster, controller, collector, listeners);
        this.wholeNode =
                new WholeNodeMover(
                        cluster,
                        collector,
                        new LocalReplicaManager(
                                cluster, groups, placement, acceptsReplicas, listeners));
    }

    /// Adds the data replicas that a starting node needs before its domains start. Call it only on a
    /// node that accepts replicas.
    public static void acquireInitialReplicas(
            ClusterManager cluster, RaftGroups groups, PlacementMachine placement)
            throws IOException {
        LocalReplicaManager.acquireAtStart(cluster, groups, placement);
    }

    /// Returns the mover for the format level at which a snapshot was taken.
    ReplicaMover of(ClusterStatusSnapshot now) {
        return choose(now.isPlacedPerGroup());
    }

    ReplicaMover current() {
        return choose(placement.placement().level() >= FormatLevel.V0_3);
    }

    private ReplicaMover choose(boolean isPlacedPerGroup) {
        return isPlacedPerGroup ? perGroup : wholeNode;
    }

    /// See [ReplicaMover#servesData].
    public boolean servesData() {
        return current().servesData();
    }

    /// See [ReplicaMover#tick].
    public void tick() {
        current().tick();
    }
}
