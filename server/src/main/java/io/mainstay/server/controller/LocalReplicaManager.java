package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/// Decides whether this node hosts data replicas: replicas of the raft groups that hold durable
/// queues, topics and transactions. Acquires them when too few other nodes have them. Releases them
/// when the operator has moved them and the other nodes have them all. The node keeps running; only
/// the listeners that need the replicas open and close. Confined to one thread.
///
/// A part of [WholeNodeMover].
final class LocalReplicaManager {

    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicaManager.class);

    /// The wait before a node acquires replicas without being asked to. Later candidates wait
    /// longer, so that only one of them acts.
    private static final int MIN_WAIT_TICKS = 2;

    private static final int TICKS_PER_CANDIDATE = 6;

    /// The wait for each unreachable candidate ahead of this node. One of release 0.2.0 restarts to
    /// acquire the replicas.
    private static final int TICKS_PER_UNREACHABLE_CANDIDATE = 24;

    /// How long one tick waits for new replicas to catch up.
    private static final Duration CATCH_UP_WAIT = Duration.ofMillis(500);

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final PlacementMachine placement;
    private final boolean acceptsReplicas;
    private final DataListeners listeners;
    private int ticksMissing;

    /// @param acceptsReplicas whether this node may host data replicas
    LocalReplicaManager(
            ClusterManager cluster,
            RaftGroups groups,
            PlacementMachine placement,
            boolean acceptsReplicas,
            DataListeners listeners) {
        this.cluster = cluster;
        this.groups = groups;
        this.placement = placement;
        this.acceptsReplicas = acceptsReplicas;
        this.listeners = listeners;
    }

    /// Whether nodes acquire and release all data replicas together at the cluster's format level.
    /// Below [FormatLevel#AUTHORITIES] a node may run a release that cannot move them.
    private static boolean isResponsible(Placement placement) {
        return placement.level() >= FormatLevel.AUTHORITIES && placement.level() < FormatLevel.V0_3;
    }

    /// Acquires the replicas on a starting node that is among the first three that accept them.
    static void acquireAtStart(
            ClusterManager cluster, RaftGroups groups, PlacementMachine placement)
            throws IOException {
        if (groups.hosted(GroupKind.DATA).isEmpty()
                && isResponsible(placement.placement())
                && cluster.isAmongFirstDataNodes(VoterPlan.REPLICAS)) {
            LOG.info("Acquiring data replicas on this node");
            addAll(groups, placement);
        }
    }

    boolean hasReplicas() {
        return !groups.hosted(GroupKind.DATA).isEmpty();
    }

    /// Whether a change may be needed. Only then is it worth querying the other nodes.
    boolean mayNeedChange() {
        Collection<ClusterMember> members = cluster.members().byNode().values();
        return members.size() > 1
                && isResponsible(placement.placement())
                && (hasReplicas() ? isReleaseRequested(members, groups.nodeId()) : acceptsReplicas);
    }

    private static boolean isReleaseRequested(Collection<ClusterMember> members, int node) {
        return preference(members, node) == ClusterMember.ReplicaPreference.ELSEWHERE;
    }

    /// Acquires or releases the replicas if necessary. Called only if [#mayNeedChange].
    void reconcile(ClusterStatusSnapshot now) {
        Collection<ClusterMember> members = cluster.members().byNode().values();
        int self = groups.nodeId();
        if (!now.canStop(self) || !isResponsible(placement.placement())) {
            return;
        }
        if (hasReplicas()) {
            if (new DataReplicaPlacement(now).canRelease(self)) {
                releaseReplicas();
            }
            return;
        }
        int waitTicks = ticksBeforeAcquiring(now, members, self);
        ticksMissing = waitTicks < 0 ? 0 : ticksMissing + 1;
        if (waitTicks < 0 || ticksMissing <= waitTicks) {
            return;
        }
        if (preference(members, self) == ClusterMember.ReplicaPreference.WANTED) {
            acquireReplicas();
            return;
        }
        // Record the intent first, so that the next candidates do not step in.
        // This overrides an earlier request to move the replicas away, because no other
        // node can take them.
        cluster.setReplicaPreference(self, ClusterMember.ReplicaPreference.WANTED)
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                LOG.warn(
                                        "Cannot announce that this node is acquiring data replicas: {}",
                                        failure.toString());
                            }
                        });
    }

    private static ClusterMember.ReplicaPreference preference(
            Collection<ClusterMember> members, int node) {
        return members.stream()
                .filter(member -> member.node() == node)
                .map(ClusterMember::replicaPreference)
                .findFirst()
                .orElse(ClusterMember.ReplicaPreference.AS_USUAL);
    }

    /// Returns for how many consecutive ticks replicas must be missing before this node acquires
    /// them; -1 if none are missing or another node is responsible.
    static int ticksBeforeAcquiring(
            ClusterStatusSnapshot now, Collection<ClusterMember> members, int self) {
        ReplicaMoveProgress progress = ReplicaMoveProgress.of(now, members);
        if (progress != null
                && !progress.isTransferComplete()
                && progress.to() != 0
                && progress.to() != self) {
            // Nothing is missing: the source keeps its replicas until the target has caught up,
            // however long the target is down.
            return -1;
        }
        List<Integer> eligible = VoterPlan.dataNodeCandidates(members);
        long hostCount = eligible.stream().filter(now::hasDataReplicas).count();
        if (hostCount >= VoterPlan.REPLICAS
                || now.groups().values().stream().noneMatch(RaftGroupReport::isDataGroup)) {
            return -1;
        }
        List<Integer> candidates =
                eligible.stream()
                        .filter(node -> !now.hasDataReplicas(node))
                        .filter(
                                node ->
                                        isUnreachable(now, node)
                                                || now.capacity(node).acceptsReplicas())
                        .toList();
        if (isReleaseRequested(members, self)
                && candidates.stream().allMatch(node -> isUnreachable(now, node))) {
            return MIN_WAIT_TICKS + candidates.size() * TICKS_PER_UNREACHABLE_CANDIDATE;
        }
        int position = candidates.indexOf(self);
        if (position < 0) {
            return -1;
        }
        if (preference(members, self) == ClusterMember.ReplicaPreference.WANTED) {
            return 0;
        }
        return MIN_WAIT_TICKS
                + candidates.subList(0, position).stream()
                        .mapToInt(
                                node ->
                                        isUnreachable(now, node)
                                                ? TICKS_PER_UNREACHABLE_CANDIDATE
                                                : TICKS_PER_CANDIDATE)
                        .sum();
    }

    private static boolean isUnreachable(ClusterStatusSnapshot now, int node) {
        return !now.reports().containsKey(node);
    }

    /// Adds a replica of every data group to this node, and waits until they run.
    private static void addAll(RaftGroups groups, PlacementMachine placement) throws IOException {
        int count = placement.placement().queues().groups();
        await(groups.addReplicas(Set.copyOf(GroupKind.DATA.ids(count)), count));
    }

    private static void await(CompletableFuture<Boolean> change) throws IOException {
        try {
            change.join();
        } catch (CompletionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        }
    }

    private void acquireReplicas() {
        LOG.info(
                "Too few nodes have data replicas (queues, topics and transactions): acquiring them on this node");
        try {
            addAll(groups, placement);
        } catch (IOException e) {
            LOG.warn("Cannot acquire data replicas on this node: {}", e.getMessage());
        }
    }

    private void releaseReplicas() {
        if (!isOnlyObserving()) {
            return;
        }
        // Without the replicas these listeners would report existing data as missing.
        listeners.close();
        try {
            await(
                    groups.removeReplicas(
                            groups.hosted(GroupKind.DATA).stream()
                                    .map(RaftGroup::id)
                                    .collect(Collectors.toSet())));
        } catch (IOException e) {
            LOG.warn("Cannot release the data replicas of this node: {}", e.getMessage());
        }
    }

    private boolean isOnlyObserving() {
        return groups.hosted(GroupKind.DATA).stream()
                .allMatch(group -> group.status().role() == RaftGroup.Role.OBSERVER);
    }

    /// Opens the listeners once newly acquired replicas have caught up, or a release was cancelled.
    /// Called in every tick.
    void openListenersIfReady() {
        if (listeners.areOpen()
                || !hasReplicas()
                || (isReleaseRequested(cluster.members().byNode().values(), groups.nodeId())
                        && isOnlyObserving())) {
            return;
        }
        try {
            RaftGroups.awaitCaughtUp(
                    groups.hosted(GroupKind.DATA).stream()
                            .filter(group -> !group.isPermanentlyFenced())
                            .toList(),
                    CATCH_UP_WAIT);
        } catch (IOException stillBehind) {
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        listeners.open();
    }
}
