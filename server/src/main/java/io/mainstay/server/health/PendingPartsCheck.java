package io.mainstay.server.health;

import io.mainstay.common.HealthChecks;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.PendingParts;
import io.mainstay.kernel.cluster.RestorePart;
import io.mainstay.kernel.group.RaftGroup;

import java.util.List;

/// Reports the missing parts of a restore in `mainstay status`.
public final class PendingPartsCheck {
    private PendingPartsCheck() {}

    public static void register(HealthChecks checks, ClusterManager cluster, RaftGroup meta) {
        checks.addClusterCheck(
                "restore-incomplete",
                "Nothing is replicated, and some data is unavailable, until these parts of the restore have started",
                "Restore each with 'mainstay restore --part', and start its node with the command from 'mainstay cluster invite'.",
                () ->
                        meta.status().role() == RaftGroup.Role.LEADER
                                ? new PendingParts(cluster.members())
                                        .all().stream().map(RestorePart::label).toList()
                                : List.of());
    }
}
