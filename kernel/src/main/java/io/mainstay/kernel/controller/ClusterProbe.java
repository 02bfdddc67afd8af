package io.mainstay.kernel.controller;

import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.ReplicaReport;

import org.jspecify.annotations.Nullable;

/// This node's present knowledge of the cluster, for the [PlacementService]. No method blocks.
public interface ClusterProbe {

    ClusterMembers members();

    FeatureGate features();

    /// Whether [#members] has the configured roles of this node.
    default boolean areRolesPublished(int self) {
        return true;
    }

    /// Whether another node is reachable and runs.
    boolean isUp(int node);

    /// Returns the free space of a node above its watermark; negative if its disk is low.
    long freeBytes(int node);

    /// Returns null if nothing is known of the group.
    @Nullable GroupState group(int id);

    /// Whether a node reports that its replica of the group is fenced.
    boolean isFenced(int node, int group);

    /// Returns null if the node is down, or has no replica of the group.
    @Nullable ReplicaReport replica(int node, int group);

    /// Returns the term of a replica's last entry; -1 unless it reports that it has no leader.
    int lastTermWithoutLeader(int node, int group);
}
