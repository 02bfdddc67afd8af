package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;

/// Completes node replacements: removes a replaced node once nothing depends on it. [VoterPlan]
/// chooses the voters, and [LocalReplicaManager] decides whether this node hosts data replicas.
/// Confined to one thread.
public final class ReplacementReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(ReplacementReconciler.class);

    public static final Duration TICK_INTERVAL = Duration.ofSeconds(5);

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final ClusterStatusCollector collector;
    private final IntFunction<List<String>> singleReplicaQueues;
    private final LocalReplicaManager localReplicas;

    /// @param singleReplicaQueues returns the queues whose only replica is on a given node
    public ReplacementReconciler(
            ClusterManager cluster,
            RaftGroups groups,
            ClusterStatusCollector collector,
            IntFunction<List<String>> singleReplicaQueues,
            LocalReplicaManager localReplicas) {
        this.cluster = cluster;
        this.groups = groups;
        this.collector = collector;
        this.singleReplicaQueues = singleReplicaQueues;
        this.localReplicas = localReplicas;
    }

    /// Whether all nodes run a release that can move data replicas, and none can be downgraded to
    /// an earlier one.
    public static boolean supportsReplicaMoves(Placement placement) {
        return placement.level() >= FormatLevel.AUTHORITIES;
    }

    public void tick() {
        localReplicas.openListenersIfReady();
        ClusterMembers members = cluster.members();
        List<ClusterMember> leaving =
                members.byNode().values().stream().filter(ClusterMember::isLeaving).toList();
        boolean mayRemove =
                !leaving.isEmpty()
                        && groups.meta().status().role() == RaftGroup.Role.LEADER
                        && VoterPlan.enoughNodesRemain(members.byNode().values());
        boolean replicasMayChange = localReplicas.mayNeedChange();
        if (!mayRemove && !replicasMayChange) {
            return;
        }
        ClusterStatusSnapshot now = collector.collect().join();
        if (mayRemove) {
            leaving.forEach(member -> removeIfUnneeded(now, member));
        }
        if (replicasMayChange) {
            localReplicas.reconcile(now);
        }
    }

    private void removeIfUnneeded(ClusterStatusSnapshot now, ClusterMember member) {
        boolean allGroupsKnown =
                now.groups().values().stream().anyMatch(RaftGroupReport::isDataGroup)
                        && now.groups().values().stream().allMatch(group -> now.leader(group) >= 0);
        if (!allGroupsKnown
                || NodeReplacementPlan.voterGroupCount(now, member.node()) > 0
                || !member.allowsDataLoss()
                        && !singleReplicaQueues.apply(member.node()).isEmpty()) {
            return;
        }
        cluster.remove(member.node())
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
