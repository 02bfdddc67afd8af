package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroups;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Whether this node has copies of queues: it takes them when too few others have them, and lets go of them when people wanted them elsewhere and all of them are there. Either
/// way it starts anew. One thread.
final class LocalReplicaManager {

    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicaManager.class);

    /// Before a node takes copies that nobody wanted there; the next ones in line wait longer, so that one of them does.
    private static final int MIN_WAIT_TICKS = 2;

    private static final int TICKS_PER_CANDIDATE = 6;

    /// For each node ahead in line that does not respond: it may be restarting to get the replicas.
    private static final int TICKS_PER_UNREACHABLE_CANDIDATE = 24;

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final PlacementMachine placement;
    private final boolean acceptsReplicas;
    private final CompletableFuture<String> restartRequested;
    private int ticksMissing;

    /// @param acceptsReplicas whether this node may have copies of queues
    /// @param restartRequested completes with a sentence when this node is to start again
    LocalReplicaManager(
            ClusterManager cluster,
            RaftGroups groups,
            PlacementMachine placement,
            boolean acceptsReplicas,
            CompletableFuture<String> restartRequested) {
        this.cluster = cluster;
        this.groups = groups;
        this.placement = placement;
        this.acceptsReplicas = acceptsReplicas;
        this.restartRequested = restartRequested;
    }

    /// Whether something may be to be done: only then it is worth to ask the other nodes.
    boolean mayNeedChange() {
        Collection<ClusterMember> members = cluster.members().byNode().values();
        boolean hasReplicas = !groups.hosted(GroupKind.QUEUES).isEmpty();
        return !restartRequested.isDone()
                && members.size() > 1
                && ReplacementReconciler.supportsReplicaMoves(placement.placement())
                && (hasReplicas ? isReleaseRequested(members, groups.nodeId()) : acceptsReplicas);
    }

    private static boolean isReleaseRequested(Collection<ClusterMember> members, int node) {
        return preference(members, node) == ClusterMember.ReplicaPreference.ELSEWHERE;
    }

    /// Does it, if [#mayNeedChange].
    void reconcile(ClusterStatusSnapshot now) {
        Collection<ClusterMember> members = cluster.members().byNode().values();
        int self = groups.nodeId();
        if (!now.canStop(self)) {
            return;
        }
        if (!groups.hosted(GroupKind.QUEUES).isEmpty()) {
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
        // Recorded first, so that the next nodes in line do not step in while this one restarts.
        // An earlier wish to have them elsewhere counts no more: there is nobody else.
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

    private static ClusterMember.ReplicaPreference preference(Collection<ClusterMember> members, int node) {
        return members.stream()
                .filter(member -> member.node() == node)
                .map(ClusterMember::replicaPreference)
                .findFirst()
                .orElse(ClusterMember.ReplicaPreference.AS_USUAL);
    }

    /// At how many looks in a row copies must be missing before this node takes them; -1: that is up to others, or none are missing.
    static int ticksBeforeAcquiring(ClusterStatusSnapshot now, Collection<ClusterMember> members, int self) {
        ReplicaMoveProgress progress = ReplicaMoveProgress.of(now, members);
        if (progress != null && !progress.isTransferComplete() && progress.to() != 0 && progress.to() != self) {
            // Nothing is missing: who gives its copies keeps them until that node has everything,
            // however long it is away.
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
                        .filter(node -> isUnreachable(now, node) || now.capacity(node).acceptsReplicas())
                        .toList();
        if (isReleaseRequested(members, self) && candidates.stream().allMatch(node -> isUnreachable(now, node))) {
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

    private void acquireReplicas() {
        try {
            groups.addDataReplicas(placement.placement().queues().groups());
            restartRequested.complete(
                    "Too few nodes have data replicas (queues, topics and transactions): restarting this node to acquire them");
        } catch (IOException e) {
            LOG.warn("Cannot acquire data replicas on this node: {}", e.toString());
        }
    }

    private void releaseReplicas() {
        try {
            if (groups.removeDataReplicas()) {
                restartRequested.complete(
                        "Other nodes have all data replicas (queues, topics and transactions): restarting this node without them");
            }
        } catch (IOException e) {
            LOG.warn("Cannot release the data replicas of this node: {}", e.toString());
        }
    }
}
