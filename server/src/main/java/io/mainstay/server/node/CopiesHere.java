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
final class CopiesHere {

    private static final Logger LOG = LoggerFactory.getLogger(CopiesHere.class);

    /// Before a node takes copies that nobody wanted there; the next ones in line wait longer, so that one of them does.
    private static final int LOOKS_BEFORE = 2;

    private static final int LOOKS_FOR_EACH = 6;

    /// For each node ahead in line that does not respond: it may be restarting to get the replicas.
    private static final int LOOKS_FOR_EACH_SILENT = 24;

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final PlacementMachine placement;
    private final boolean takesCopies;
    private final CompletableFuture<String> startsAnew;
    private int missing;

    /// @param takesCopies whether this node may have copies of queues
    /// @param startsAnew completes with a sentence when this node is to start again
    CopiesHere(
            ClusterManager cluster,
            RaftGroups groups,
            PlacementMachine placement,
            boolean takesCopies,
            CompletableFuture<String> startsAnew) {
        this.cluster = cluster;
        this.groups = groups;
        this.placement = placement;
        this.takesCopies = takesCopies;
        this.startsAnew = startsAnew;
    }

    /// Whether something may be to be done: only then it is worth to ask the other nodes.
    boolean mayChange() {
        Collection<ClusterMember> members = cluster.members().byNode().values();
        boolean has = !groups.hosted(GroupKind.QUEUES).isEmpty();
        return !startsAnew.isDone()
                && members.size() > 1
                && Replacements.mayCopy(placement.placement())
                && (has ? isUnwanted(members, groups.nodeId()) : takesCopies);
    }

    private static boolean isUnwanted(Collection<ClusterMember> members, int node) {
        return wish(members, node) == ClusterMember.ReplicaPreference.ELSEWHERE;
    }

    /// Does it, if [#mayChange].
    void look(ClusterPicture now) {
        Collection<ClusterMember> members = cluster.members().byNode().values();
        int self = groups.nodeId();
        if (!now.mayStop(self)) {
            return;
        }
        if (!groups.hosted(GroupKind.QUEUES).isEmpty()) {
            if (new QueueCopies(now).areElsewhere(self)) {
                give();
            }
            return;
        }
        int wait = looksBefore(now, members, self);
        missing = wait < 0 ? 0 : missing + 1;
        if (wait < 0 || missing <= wait) {
            return;
        }
        if (wish(members, self) == ClusterMember.ReplicaPreference.WANTED) {
            take();
            return;
        }
        // Recorded first, so that the next nodes in line do not step in while this one restarts.
        // An earlier wish to have them elsewhere counts no more: there is nobody else.
        cluster.setReplicaPreference(self, ClusterMember.ReplicaPreference.WANTED)
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                LOG.warn(
                                        "this node cannot announce that it takes replicas of queues: {}",
                                        failure.toString());
                            }
                        });
    }

    private static ClusterMember.ReplicaPreference wish(Collection<ClusterMember> members, int node) {
        return members.stream()
                .filter(member -> member.node() == node)
                .map(ClusterMember::replicaPreference)
                .findFirst()
                .orElse(ClusterMember.ReplicaPreference.AS_USUAL);
    }

    /// At how many looks in a row copies must be missing before this node takes them; -1: that is up to others, or none are missing.
    static int looksBefore(ClusterPicture now, Collection<ClusterMember> members, int self) {
        MovingCopies moving = MovingCopies.of(now, members);
        if (moving != null && !moving.isOver() && moving.to() != 0 && moving.to() != self) {
            // Nothing is missing: who gives its copies keeps them until that node has everything,
            // however long it is away.
            return -1;
        }
        List<Integer> may = VoterPlan.dataNodeCandidates(members);
        long having = may.stream().filter(now::hasQueues).count();
        if (having >= VoterPlan.REPLICAS
                || now.groups().values().stream().noneMatch(GroupFacts::isOfQueues)) {
            return -1;
        }
        List<Integer> inLine =
                may.stream()
                        .filter(node -> !now.hasQueues(node))
                        .filter(node -> isSilent(now, node) || now.room(node).takesCopies())
                        .toList();
        if (isUnwanted(members, self) && inLine.stream().allMatch(node -> isSilent(now, node))) {
            return LOOKS_BEFORE + inLine.size() * LOOKS_FOR_EACH_SILENT;
        }
        int turn = inLine.indexOf(self);
        if (turn < 0) {
            return -1;
        }
        if (wish(members, self) == ClusterMember.ReplicaPreference.WANTED) {
            return 0;
        }
        return LOOKS_BEFORE
                + inLine.subList(0, turn).stream()
                        .mapToInt(
                                node ->
                                        isSilent(now, node)
                                                ? LOOKS_FOR_EACH_SILENT
                                                : LOOKS_FOR_EACH)
                        .sum();
    }

    private static boolean isSilent(ClusterPicture now, int node) {
        return !now.reports().containsKey(node);
    }

    private void take() {
        try {
            groups.addDataReplicas(placement.placement().queues().groups());
            startsAnew.complete(
                    "too few nodes have copies of queues, topics and transactions: this one starts anew, and gets them");
        } catch (IOException e) {
            LOG.warn("this node cannot take copies of queues: {}", e.toString());
        }
    }

    private void give() {
        try {
            if (groups.removeDataReplicas()) {
                startsAnew.complete(
                        "other nodes have all copies of queues, topics and transactions: this one starts anew, without them");
            }
        } catch (IOException e) {
            LOG.warn("this node cannot let go of its copies of queues: {}", e.toString());
        }
    }
}
