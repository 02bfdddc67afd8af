package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.controller.ClusterProbe;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.HostReport;
import io.mainstay.kernel.placement.ReplicaReport;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import java.util.function.IntPredicate;

/// Describes the cluster to the placement controller, from `meta` and the nodes' reports.
///
/// @param isLow whether a node has reached its disk reserve
record NodeClusterProbe(
        ClusterManager cluster,
        FeatureGate features,
        GroupDirectory directory,
        NodeConfig.Journal journal,
        IntPredicate isLow)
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
        if (report == null || isLow.test(node)) {
            return -1;
        }
        long free = report.freeBytes();
        // The reserve depends on the size of that node's disk, which is at least its free space.
        JournalConfig limits = journal.on(free);
        return free < 0 ? Long.MAX_VALUE : free - limits.watermarkBytes() - limits.reserveBytes();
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
