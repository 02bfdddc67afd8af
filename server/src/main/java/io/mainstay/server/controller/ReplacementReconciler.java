package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;
import io.mainstay.server.health.RaftGroupReport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Completes node replacements: removes a replaced node once nothing depends on it. [VoterPlan]
/// chooses the voters, and the placement controller moves the data replicas. Confined to one thread.
public final class ReplacementReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(ReplacementReconciler.class);

    public static final Duration TICK_INTERVAL = Duration.ofSeconds(5);

    /// A node that merely restarts is back within this minute, and keeps its only replicas.
    private static final int TICKS_UNTIL_LOST = 12;

    /// The consecutive ticks in which each leaving node did not respond.
    private final Map<Integer, Integer> ticksDown = new HashMap<>();

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final ClusterStatusCollector collector;
    private final GroupContents contents;

    public ReplacementReconciler(
            ClusterManager cluster,
            RaftGroups groups,
            ClusterStatusCollector collector,
            GroupContents contents) {
        this.cluster = cluster;
        this.groups = groups;
        this.collector = collector;
        this.contents = contents;
    }

    public void tick() {
        ClusterMembers members = cluster.members();
        List<ClusterMember> leaving =
                members.byNode().values().stream().filter(ClusterMember::isLeaving).toList();
        boolean mayRemove =
                !leaving.isEmpty()
                        && groups.meta().status().role() == RaftGroup.Role.LEADER
                        && VoterPlan.enoughNodesRemain(members.byNode().values());
        if (!mayRemove) {
            ticksDown.clear();
            return;
        }
        ClusterStatusSnapshot now = collector.collect().join();
        leaving.forEach(member -> removeIfUnneeded(now, member));
    }

    /// Whether a raft group depends on the node, or might.
    ///
    /// @param abandonsFactorOne whether groups with the replication factor 1 may be lost
    static boolean isNeeded(ClusterStatusSnapshot now, int node, boolean abandonsFactorOne) {
        Collection<RaftGroupReport> groups = now.groups().values();
        return groups.stream().noneMatch(RaftGroupReport::isDataGroup)
                || groups.stream()
                        .filter(group -> !now.isPlacedElsewhere(node, group))
                        .anyMatch(
                                group ->
                                        now.hasFactorOne(group)
                                                ? !abandonsFactorOne && now.mayVote(node, group)
                                                : now.leader(group) < 0
                                                        || now.mayVote(node, group));
    }

    private void removeIfUnneeded(ClusterStatusSnapshot now, ClusterMember member) {
        int node = member.node();
        int downTicks = now.reports().containsKey(node) ? 0 : ticksDown.getOrDefault(node, 0) + 1;
        ticksDown.put(node, downTicks);
        boolean isLost = member.allowsDataLoss() && downTicks > TICKS_UNTIL_LOST;
        if (isNeeded(now, node, isLost)
                || !member.allowsDataLoss() && !contents.pinnedTo(node).isEmpty()) {
            return;
        }
        cluster.remove(node, isLost)
                .whenComplete(
                        (removed, failure) -> {
                            if (failure == null) {
                                LOG.info("Removed replaced node {}", now.name(member.node()));
                            } else {
                                LOG.warn(
                                        "Cannot remove replaced node {}: {}",
                                        now.name(member.node()),
                                        failure.toString());
                            }
                        });
    }
}
