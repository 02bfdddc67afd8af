package io.mainstay.server.controller;

import io.mainstay.head.base.status.UpgradeJson;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.group.FormatLevel;

import java.util.stream.Collectors;

/// Decides whether a rolling upgrade can be finalized by raising the format level, the newest
/// version of the log and snapshot formats that nodes may write.
///
/// @param from the current format level
/// @param to the target format level
/// @param problem the reason why the level cannot be raised; empty if it can, or if it is already
///     the newest
record UpgradePlan(int from, int to, String problem) {

    static UpgradePlan of(Placement placement, ClusterMembers members) {
        int from = placement.level();
        int to = Math.max(from, FormatLevel.NEWEST);
        String outdated =
                members.byNode().values().stream()
                        .filter(member -> member.level() < to)
                        .map(UpgradePlan::describe)
                        .collect(Collectors.joining(", "));
        return new UpgradePlan(
                from,
                to,
                outdated.isEmpty() || from == to
                        ? ""
                        : "Upgrade these nodes first, because they cannot read the new format: "
                                + outdated
                                + ".");
    }

    private static String describe(ClusterMember member) {
        return "%s (release %s)".formatted(member.name(), member.release());
    }

    UpgradeJson toJson() {
        return new UpgradeJson(
                from,
                to,
                from == to
                        ? "All nodes write format %d, the newest that they support.".formatted(from)
                        : "The nodes write format %d and will write format %d. After that, no node can be downgraded to the previous release."
                                .formatted(from, to));
    }
}
