package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Reconciles the voters and leaders of the raft groups that this node leads with the [VoterPlan],
/// one change at a time. Of a data group it moves only the leadership.
/// Confined to one thread.
final class VoterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);

    /// A node that has been reachable for this long has normally caught up, and may lead again.
    private static final long STABLE_NANOS = Duration.ofSeconds(10).toNanos();

    /// The backoff before a second leadership transfer of a group. It doubles with each further
    /// attempt.
    private static final long TRANSFER_BACKOFF_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int MAX_DOUBLINGS = 5;

    private final RaftGroups groups;
    private final MembersMachine members;
    private final TcpPeerLink link;
    private final LeaderFitness fitness;
    private final Supplier<DataGroups> intent;
    private final IntSupplier minReplicas;
    private final Supplier<Set<Integer>> dead;
    private final Clock clock;

    /// The groups with a pending voter change.
    private final Set<Integer> changing = java.util.concurrent.ConcurrentHashMap.newKeySet();

    private final Map<Integer, Long> reachableSince = new HashMap<>();

    /// The transfer backoff by group. A slow successor may fail to take over, and each attempt
    /// briefly stalls the group's clients.
    private final Map<Integer, TransferBackoff> transferred = new HashMap<>();

    /// @param count the transfer attempts since this node was last the preferred leader
    private record TransferBackoff(int count, long nextAt) {}

    /// The worst recent [ImpairmentFailover#severity] of a node, and when it was last seen.
    private record Impaired(int severity, long at) {}

    /// By node. An entry stays for [#STABLE_NANOS], so that a disk which hovers at its watermark
    /// does not move leaders back and forth.
    private final Map<Integer, Impaired> impaired = new HashMap<>();

    VoterReconciler(
            RaftGroups groups,
            MembersMachine members,
            TcpPeerLink link,
            LeaderFitness fitness,
            Supplier<DataGroups> intent,
            IntSupplier minReplicas,
            Supplier<Set<Integer>> dead,
            Clock clock) {
        this.minReplicas = minReplicas;
        this.dead = dead;
        this.groups = groups;
        this.members = members;
        this.link = link;
        this.fitness = fitness;
        this.intent = intent;
        this.clock = clock;
    }

    /// Called once a second.
    void reconcile() {
        ClusterMembers now = members.members();
        // During a restore, the first node is the only one whose address all parts know.
        if (now.byNode().size() < 2 || !new PendingParts(now).isEmpty()) {
            return;
        }
        long at = clock.nanoTime();
        recordImpairments(now, at);
        Set<Integer> reachable = new HashSet<>();
        Set<Integer> stable = new HashSet<>();
        for (ClusterMember member : now.byNode().values()) {
            int node = member.node();
            if (node != groups.nodeId() && !link.isConnected(node)) {
                reachableSince.remove(node);
                continue;
            }
            reachable.add(node);
            if (at - reachableSince.computeIfAbsent(node, key -> at) >= STABLE_NANOS
                    && fitness.hasStarted(member)) {
                stable.add(node);
            }
        }
        boolean transferred = false;
        for (RaftGroup group : groups.hosted()) {
            GroupKind kind = group.info().kind();
            GroupStatus status = group.status();
            if (status.role() == RaftGroup.Role.FOLLOWER) {
                // The last transfer has lasted, so the next one starts with the shortest backoff.
                this.transferred.computeIfPresent(
                        status.id(), (_, last) -> at - last.nextAt >= 0 ? null : last);
            }
            if (kind.isNodeLocal()
                    || status.role() != RaftGroup.Role.LEADER
                    || changing.contains(status.id())) {
                continue;
            }
            if (kind.isPlaced()) {
                transferred =
                        transferred || rebalanceLeader(kind, status, stable, now.byNode().values());
                continue;
            }
            Collection<ClusterMember> groupMembers =
                    VoterPlan.forGroup(
                            status.id(), now.byNode().values(), dead.get(), minReplicas.getAsInt());
            VoterPlan.Change change =
                    VoterPlan.nextChange(groupMembers, reachable, status.voters(), dead.get());
            boolean removesSelf =
                    change != null && !change.add() && change.node() == groups.nodeId();
            if (removesSelf
                    && !transferred
                    && rebalanceLeader(kind, status, stable, groupMembers)) {
                // The next leader removes this node from the voters.
                transferred = true;
            } else if (change != null) {
                changeVoter(status, change, now);
            } else if (!transferred) {
                transferred = rebalanceLeader(kind, status, stable, groupMembers);
            }
        }
    }

    private void recordImpairments(ClusterMembers now, long at) {
        impaired.values().removeIf(last -> at - last.at() >= STABLE_NANOS);
        for (int node : now.byNode().keySet()) {
            int severity = ImpairmentFailover.severity(fitness.impairments(node));
            if (severity > 0 && severity >= severity(node)) {
                impaired.put(node, new Impaired(severity, at));
            }
        }
    }

    private int severity(int node) {
        Impaired last = impaired.get(node);
        return last == null ? 0 : last.severity();
    }

    private List<Integer> leastImpaired(List<Integer> voters) {
        int minSeverity = voters.stream().mapToInt(this::severity).min().orElse(0);
        return voters.stream().filter(voter -> severity(voter) == minSeverity).toList();
    }

    /// Returns the reachable nodes whose replica has caught up. Not every node hosts data replicas,
    /// and one that is still catching up is useless as a voter.
    private Set<Integer> caughtUpNodes(int group, Set<Integer> reachable) {
        Set<Integer> caughtUp = new HashSet<>(groups.followers(group));
        caughtUp.add(groups.nodeId());
        caughtUp.retainAll(reachable);
        return caughtUp;
    }

    private void changeVoter(GroupStatus group, VoterPlan.Change change, ClusterMembers now) {
        String directory = now.directoryOf(change.node());
        if (directory == null) {
            return;
        }
        changing.add(group.id());
        (change.add()
                        ? groups.addVoter(group.id(), change.node(), directory)
                        : groups.removeVoter(group.id(), change.node(), directory))
                .whenComplete(
                        (rejection, failure) -> {
                            changing.remove(group.id());
                            if (failure == null && rejection.isEmpty()) {
                                LOG.info(
                                        "{} {} raft group {}",
                                        link.displayName(change.node()),
                                        change.add()
                                                ? "is now a voter in"
                                                : "is no longer a voter in",
                                        group.name());
                            } else {
                                LOG.debug(
                                        "Voter change in raft group {} failed: {}",
                                        group.name(),
                                        failure == null ? rejection : failure.toString());
                            }
                        });
    }

    /// Returns the group's round-robin index. It is shifted by kind, so that the remainder of an
    /// uneven spread goes to a different node for each kind.
    private static int roundRobinIndex(GroupKind kind, int group) {
        return kind.number(group) - 1 + (kind == GroupKind.DATA ? 1 : 0);
    }

    /// Transfers the leadership to the preferred leader if necessary. Returns true if it started a
    /// transfer.
    private boolean rebalanceLeader(
            GroupKind kind,
            GroupStatus group,
            Set<Integer> stable,
            Collection<ClusterMember> members) {
        List<Integer> fit = VoterPlan.eligibleLeaders(members, leastImpaired(group.voters()));
        Set<Integer> ready = kind.isPlaced() ? caughtUpNodes(group.id(), stable) : stable;
        GroupConstraints constraints = intent.get().constraints();
        List<Integer> serving =
                members.stream()
                        .filter(each -> fit.contains(each.node()) && ready.contains(each.node()))
                        .filter(
                                each ->
                                        constraints.isServedBy(
                                                group.id(), each.listeners().keySet()))
                        .map(ClusterMember::node)
                        .toList();
        // A leader that is drained, or that its clients cannot reach, does not wait for the voters
        // that are down.
        boolean isUrgent =
                members.stream()
                        .anyMatch(
                                each ->
                                        each.node() == groups.nodeId()
                                                && (each.isDrained()
                                                        || !constraints.isServedBy(
                                                                group.id(),
                                                                each.listeners().keySet())));
        List<Integer> mayLead =
                !serving.isEmpty() && (isUrgent || ready.containsAll(fit)) ? serving : fit;
        if (!ready.containsAll(mayLead)) {
            // Wait while a node is down or has only just returned.
            return false;
        }
        boolean isPinned = !constraints.pinOf(group.id()).isEmpty();
        boolean assigned =
                !isPinned
                        && members.stream()
                                .filter(each -> mayLead.contains(each.node()))
                                .anyMatch(
                                        each -> each.preferredLeaderGroups().contains(group.id()));
        if (groups.timeoutFactor() > 1 && mayLead.contains(groups.nodeId()) && !assigned) {
            // An overloaded node's elections take seconds: an even spread is not worth that.
            return false;
        }
        DataGroup placed = intent.get().find(group.id());
        if (placed != null
                && mayLead.contains(groups.nodeId())
                && (placed.moving() || !mayLead.contains(placed.leader()))) {
            return false;
        }
        int preferred =
                placed != null && !assigned && mayLead.contains(placed.leader())
                        ? placed.leader()
                        : VoterPlan.preferredLeader(
                                group.id(),
                                roundRobinIndex(kind, group.id()),
                                members,
                                group.voters(),
                                mayLead);
        return transferLeadership(group, preferred);
    }

    private boolean transferLeadership(GroupStatus group, int preferred) {
        if (preferred == groups.nodeId()) {
            transferred.remove(group.id());
            return false;
        }
        long now = clock.nanoTime();
        TransferBackoff before = transferred.getOrDefault(group.id(), new TransferBackoff(0, now));
        if (now - before.nextAt < 0) {
            return false;
        }
        long wait = TRANSFER_BACKOFF_NANOS << Math.min(before.count, MAX_DOUBLINGS);
        transferred.put(group.id(), new TransferBackoff(before.count + 1, now + wait));
        LOG.info(
                "Transferring the leadership of raft group {} to {}",
                group.name(),
                link.displayName(preferred));
        groups.resign(group.id(), preferred);
        return true;
    }
}
