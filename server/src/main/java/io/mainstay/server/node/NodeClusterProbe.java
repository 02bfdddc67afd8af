package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.controller.ClusterProbe;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.HostReport;
import io.mainstay.kernel.placement.ReplicaReport;

import org.jspecify.annotations.Nullable;

/// Describes the cluster to the placement controller, from `meta` and the nodes' reports.
///
/// @param watermarkBytes the free space below which a node rejects messages
record NodeClusterProbe(
        ClusterManager cluster, FeatureGate features, GroupDirectory directory, long watermarkBytes)
        implements ClusterProbe {

    @Override
    public ClusterMembers members() {
        return cluster.members();
    }

    @Override
    public boolean areRolesPublished(int self) {
        return cluster.areRolesPublished(self);
    }

    @Override
    public boolean isUp(int node) {
        return directory.node(node) != null;
    }

    @Override
    public long freeBytes(int node) {
        HostReport report = directory.node(node);
        if (report == null) {
            return -1;
        }
        return report.freeBytes() < 0 ? Long.MAX_VALUE : report.freeBytes() - watermarkBytes;
    }

    @Override
    public @Nullable GroupState group(int id) {
        return directory.group(id);
    }

    @Override
    public boolean isFenced(int node, int group) {
        HostReport report = directory.node(node);
        return report != null && report.fenced().contains(group);
    }

    @Override
    public @Nullable ReplicaReport replica(int node, int group) {
        HostReport report = directory.node(node);
        return report == null ? null : report.replica(group);
    }

    @Override
    public int lastTermWithoutLeader(int node, int group) {
        HostReport report = directory.node(node);
        return report == null ? -1 : report.lastTerms().getOrDefault(group, -1);
    }
}
