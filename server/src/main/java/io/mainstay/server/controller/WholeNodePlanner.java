package io.mainstay.server.controller;

import static io.mainstay.server.controller.ReplicaMovePlan.rejected;
import static io.mainstay.server.controller.ReplicaMovePlan.targetProblem;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.server.controller.ReplicaMovePlan.Move;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.NodeCapacity;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Plans the moves of [WholeNodeMover]: all data replicas of a node together, one node at a time.
final class WholeNodePlanner {

    /// A target must have this many times the source's free disk space to justify a move.
    private static final int FREE_DISK_FACTOR = 2;

    /// A machine below this load is not considered busy.
    private static final int BUSY_PERCENT = 80;

    /// The headroom that a target needs, as a multiple of the current size of the replicas.
    private static final double GROWTH_FACTOR = 1.2;

    private WholeNodePlanner() {}

    /// Plans moves by free disk space and load. Each node is a source or a target at most once.
    static ReplicaMovePlan best(ClusterStatusSnapshot now, Collection<ClusterMember> members) {
        String problem = problem(now, members);
        if (!problem.isEmpty()) {
            return rejected(problem);
        }
        Set<Integer> hosts = new TreeSet<>();
        Set<Integer> targets = new TreeSet<>();
        for (int node : VoterPlan.remainingNodes(members)) {
            (now.hasDataReplicas(node) ? hosts : targets).add(node);
        }
        List<Move> moves = new ArrayList<>();
        Set<Integer> sources = new TreeSet<>(hosts);
        Move next;
        while ((next = best(now, members, hosts, sources, targets)) != null) {
            moves.add(next);
            hosts.remove(next.from());
            hosts.add(next.to());
            sources.remove(next.from());
            targets.remove(next.to());
        }
        return new ReplicaMovePlan("", moves);
    }

    private static @Nullable Move best(
            ClusterStatusSnapshot now,
            Collection<ClusterMember> members,
            Set<Integer> hosts,
            Set<Integer> sources,
            Set<Integer> targets) {
        Move best = null;
        double bestGain = 0;
        for (int from : sources) {
            for (int to : targets) {
                NodeCapacity source = now.capacity(from);
                NodeCapacity target = now.capacity(to);
                if (!fits(source, target)
                        || now.isDiskLow(to)
                        || countZones(members, hosts, from, to) < 0) {
                    continue;
                }
                long freeAfterMove = target.freeBytes() - source.journalBytes();
                boolean hasMoreDisk = freeAfterMove >= FREE_DISK_FACTOR * source.freeBytes();
                boolean isLessBusy =
                        source.busyPercent() > BUSY_PERCENT
                                && target.busyPercent() * 2 <= source.busyPercent()
                                && freeAfterMove * FREE_DISK_FACTOR >= source.freeBytes();
                double gain =
                        (hasMoreDisk ? (double) freeAfterMove / Math.max(1, source.freeBytes()) : 0)
                                + (isLessBusy ? source.busyPercent() / 100.0 : 0);
                if (gain > bestGain) {
                    bestGain = gain;
                    best = new Move(from, to, describeReason(now, from, to, hasMoreDisk));
                }
            }
        }
        return best;
    }

    private static String describeReason(
            ClusterStatusSnapshot now, int from, int to, boolean hasMoreDisk) {
        NodeCapacity source = now.capacity(from);
        NodeCapacity target = now.capacity(to);
        return hasMoreDisk
                ? "%s has %s of free disk, %s has %s"
                        .formatted(
                                now.name(from),
                                formatGib(source.freeBytes()),
                                now.name(to),
                                formatGib(target.freeBytes()))
                : "the load of %s is %d %%, that of %s is %d %%"
                        .formatted(
                                now.name(from),
                                source.busyPercent(),
                                now.name(to),
                                target.busyPercent());
    }

    private static String formatGib(long bytes) {
        return String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1 << 30));
    }

    private static boolean fits(NodeCapacity source, NodeCapacity target) {
        return target.acceptsReplicas()
                && source.freeBytes() >= 0
                && target.freeBytes() >= GROWTH_FACTOR * source.journalBytes();
    }

    /// Returns the change in the number of zones with replicas that a move causes.
    private static int countZones(
            Collection<ClusterMember> members, Set<Integer> hosts, int from, int to) {
        Set<Integer> afterMove = new HashSet<>(hosts);
        afterMove.remove(from);
        afterMove.add(to);
        return countZones(members, afterMove) - countZones(members, hosts);
    }

    private static int countZones(Collection<ClusterMember> members, Set<Integer> hosts) {
        return (int)
                members.stream()
                        .filter(member -> hosts.contains(member.node()))
                        .map(ClusterMember::zone)
                        .distinct()
                        .count();
    }

    /// Validates and plans the move that the operator requested.
    static ReplicaMovePlan of(
            ClusterStatusSnapshot now, Collection<ClusterMember> members, int from, int to) {
        String problem = problem(now, members);
        if (!problem.isEmpty()) {
            return rejected(problem);
        }
        if (!now.hasDataReplicas(from)) {
            return rejected("%s has no data replicas.".formatted(now.name(from)));
        }
        if (now.hasDataReplicas(to)) {
            return rejected("%s already has data replicas.".formatted(now.name(to)));
        }
        String unsuitable = targetProblem(now, to);
        if (!unsuitable.isEmpty()) {
            return rejected(unsuitable);
        }
        if (!fits(now.capacity(from), now.capacity(to))) {
            return rejected(
                    "The disk of %s is too small: %s are free, but the journal of %s takes %s."
                            .formatted(
                                    now.name(to),
                                    formatGib(now.capacity(to).freeBytes()),
                                    now.name(from),
                                    formatGib(now.capacity(from).journalBytes())));
        }
        return new ReplicaMovePlan("", List.of(new Move(from, to, "requested by the operator")));
    }

    /// Allows a move only while all replicas are in sync, and only one move at a time.
    private static String problem(ClusterStatusSnapshot now, Collection<ClusterMember> members) {
        for (ClusterMember member : members) {
            if (member.isLeaving()) {
                return "%s is being replaced: wait until that has finished."
                        .formatted(now.name(member.node()));
            }
        }
        ReplicaMoveProgress progress = ReplicaMoveProgress.of(now, members);
        if (progress != null) {
            return "Only one move can run at a time. " + progress.describe();
        }
        // An impaired node is a reason to move, not to wait.
        return now.with(now.caughtUp(), Map.of()).state() == ClusterStatusSnapshot.State.HEALTHY
                ? ""
                : "Replicas can move only while all nodes are up and in sync. "
                        + now.messages().summary();
    }
}
