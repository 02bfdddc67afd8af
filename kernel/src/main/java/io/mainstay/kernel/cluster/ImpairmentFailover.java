package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.DiskQuorum;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/// Moves the leadership of all raft groups off this node while it has an [Impairment].
/// [VoterReconciler] ensures that no other node transfers one back.
///
/// It also rejects writes to a group once a majority of its voters is low on disk. Followers store
/// whatever the leader sends, so they would otherwise use up the space that deletes need.
///
/// Confined to one thread.
public final class ImpairmentFailover {

    private static final Logger LOG = LoggerFactory.getLogger(ImpairmentFailover.class);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// After this many failed transfers to a chosen successor, the leader just resigns.
    private static final int TRANSFER_ATTEMPTS = 3;

    private final RaftGroups groups;
    private final Nodes cluster;
    private final LeaderFitness fitness;
    private final IntFunction<Set<Impairment>> impairments;
    private final Clock clock;
    private final Map<Integer, Attempt> attempts = new HashMap<>();

    private record Attempt(int count, long at) {}

    /// This node's view of the members.
    public interface Nodes {
        ClusterMembers members();

        boolean isReachable(int node);

        String displayName(int node);
    }

    public ImpairmentFailover(
            RaftGroups groups, Nodes cluster, LeaderFitness fitness, Clock clock) {
        this.groups = groups;
        this.cluster = cluster;
        this.fitness = fitness;
        this.impairments = fitness::impairments;
        this.clock = clock;
    }

    /// Called several times a second.
    public void tick() {
        if (cluster.members().byNode().isEmpty()) {
            return;
        }
        boolean impaired = !impairments.apply(groups.nodeId()).isEmpty();
        Map<List<Integer>, DiskQuorum> byVoters = new HashMap<>();
        for (RaftGroup group : groups.hosted()) {
            GroupStatus status = group.status();
            groups.setDiskQuorum(
                    status.id(),
                    byVoters.computeIfAbsent(
                            status.voters(),
                            voters ->
                                    diskQuorum(
                                            groups.nodeId(),
                                            voters,
                                            this::isServing,
                                            impairments)));
            if (impaired && status.role() == RaftGroup.Role.LEADER) {
                transfer(status);
            } else {
                attempts.remove(status.id());
            }
        }
    }

    static DiskQuorum diskQuorum(
            int self,
            List<Integer> voters,
            IntPredicate isResponsive,
            IntFunction<Set<Impairment>> impairments) {
        List<Integer> withSpace =
                voters.stream()
                        .filter(voter -> !impairments.apply(voter).contains(Impairment.DISK_LOW))
                        .toList();
        int majority = voters.size() / 2 + 1;
        if (voters.size() > 1 && withSpace.size() < majority) {
            return DiskQuorum.MAJORITY_IS_LOW;
        }
        long others =
                withSpace.stream()
                        .filter(voter -> voter != self && isResponsive.test(voter))
                        .count();
        return others >= majority ? DiskQuorum.OTHERS_HAVE_SPACE : DiskQuorum.OWN_DISK_DECIDES;
    }

    private boolean isServing(int node) {
        ClusterMember member = cluster.members().byNode().get(node);
        return member != null && cluster.isReachable(node) && fitness.hasStarted(member);
    }

    private void transfer(GroupStatus group) {
        long now = clock.nanoTime();
        Attempt last = attempts.get(group.id());
        if (last != null && now - last.at() < RETRY_NANOS) {
            return;
        }
        Set<Integer> following = groups.followers(group.id());
        List<Integer> candidates =
                group.voters().stream()
                        .filter(voter -> voter != groups.nodeId() && following.contains(voter))
                        .filter(this::isServing)
                        .toList();
        if (impairments.apply(groups.nodeId()).equals(Set.of(Impairment.SLOW))
                && candidates.size() <= group.voters().size() / 2) {
            // Every commit would still wait for this node.
            return;
        }
        int successor =
                successor(
                        group.id(),
                        groups.nodeId(),
                        candidates,
                        cluster.members().byNode().values(),
                        impairments);
        if (successor < 0) {
            if (isUnableToCall(group, following)) {
                attempts.put(group.id(), new Attempt(0, now));
                groups.resign(group.id(), -1);
            }
            return;
        }
        int count = last == null ? 1 : last.count() + 1;
        attempts.put(group.id(), new Attempt(count, now));
        if (count == 1) {
            LOG.info(
                    "Transferring the leadership of raft group {} to {}, because this node is {}",
                    group.name(),
                    cluster.displayName(successor),
                    Impairment.describe(impairments.apply(groups.nodeId())));
        }
        groups.resign(group.id(), count > TRANSFER_ATTEMPTS ? -1 : successor);
    }

    /// Whether a majority fetches from this leader although it can call none of them. Raft keeps such
    /// a leader, but it can neither confirm a read nor deliver a message.
    private boolean isUnableToCall(GroupStatus group, Set<Integer> following) {
        return impairments.apply(groups.nodeId()).contains(Impairment.PARTITIONED)
                && group.voters().stream()
                                .filter(
                                        voter ->
                                                following.contains(voter)
                                                        && !cluster.isReachable(voter))
                                .count()
                        > group.voters().size() / 2;
    }

    /// Returns the candidate to lead the group, or -1 if none is better off than `self`.
    ///
    /// A low disk is the worst impairment, since such a leader rejects all writes. A drained node
    /// is the last resort among equals.
    static int successor(
            int group,
            int self,
            List<Integer> candidates,
            Collection<ClusterMember> members,
            IntFunction<Set<Impairment>> impairments) {
        int own = severity(impairments.apply(self));
        int best =
                candidates.stream()
                        .map(node -> severity(impairments.apply(node)))
                        .min(Comparator.naturalOrder())
                        .orElse(own);
        if (best >= own) {
            return -1;
        }
        List<Integer> eligible =
                VoterPlan.eligibleLeaders(
                        members,
                        candidates.stream()
                                .filter(node -> severity(impairments.apply(node)) == best)
                                .toList());
        return eligible.get(group % eligible.size());
    }

    /// Returns 0 for a healthy node, and a higher value the less fit the node is to lead.
    static int severity(Set<Impairment> impairments) {
        if (impairments.contains(Impairment.DISK_LOW)) {
            return 3;
        }
        if (impairments.contains(Impairment.PARTITIONED)) {
            return 2;
        }
        return impairments.isEmpty() ? 0 : 1;
    }
}
