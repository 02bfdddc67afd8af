package io.mainstay.server.health;

import io.mainstay.common.NodeOutage;
import io.mainstay.common.NodeServices;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;

/// The parts of a started node whose status and metrics this package reports.
public interface MonitoredNode {

    Platform platform();

    SegmentedJournal journal();

    RaftGroups groups();

    NodeServices services();

    ClusterManager cluster();

    /// Whether the node serves clients.
    boolean isReady();

    default NodeOutage outage() {
        return groups().isFrozen()
                ? NodeOutage.SUPERSEDED
                : cluster().outages().outageOf(groups().nodeId());
    }
}
