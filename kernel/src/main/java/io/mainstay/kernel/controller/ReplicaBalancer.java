package io.mainstay.kernel.controller;

import io.mainstay.kernel.controller.ClusterModel.Group;
import io.mainstay.kernel.controller.ClusterModel.Host;
import io.mainstay.kernel.controller.PlanInput.Load;
import io.mainstay.kernel.placement.NodeRoles;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Moves replicas in a [ClusterModel] to even out zones, counts, disk use and load, in this order.
///
/// Each step strictly improves its own measure and worsens no earlier one, so repeated planning
/// ends and nothing moves back.
final class ReplicaBalancer {
    /// A node is overloaded when it exceeds the mean by this share, and by the minimum below.
    private static final double DEAD_BAND = 0.2;

    private static final long MIN_EXCESS_BYTES = 1L << 30;
    private static final long MIN_EXCESS_BYTES_PER_SECOND = 4L << 20;

    /// A node that uses more of its capacity sheds replicas, whatever the counts.
    private static final double HIGH_FILL = 0.85;

    /// Balancing fills no node beyond this share of its capacity.
    private static final double MAX_TARGET_FILL = 0.7;

    private static final long MIN_RELIEF_BYTES = 64L << 20;

    /// Bounds the search for a node to swap with.
    private static final int MAX_PARTNERS = 8;

    private final ClusterModel model;

    /// The nodes that take part.
    private final List<Host> hosts;

    ReplicaBalancer(ClusterModel model) {
        this(
                model,
                model.hosts.stream().filter(host -> host.isUp() && host.wantsReplicas()).toList());
    }

    private ReplicaBalancer(ClusterModel model, List<Host> hosts) {
        this.model = model;
        this.hosts = hosts;
    }

    void spreadOverZones() {
        int[] zones = hosts.stream().mapToInt(host -> host.zone).distinct().toArray();
        for (Group group : model.groups) {
            boolean moved = zones.length > 1 && group.isHealthy();
            while (moved) {
                moved = leaveCrowdedZone(group, zones);
            }
        }
    }

    private boolean leaveCrowdedZone(Group group, int[] zones) {
        Host from =
                Collections.max(
                        group.replicas,
                        Comparator.<Host>comparingInt(host -> group.othersInZone(host.zone, host))
                                .thenComparingInt(host -> host.counts[group.pool]));
        int crowding = group.othersInZone(from.zone, from);
        if (crowding > 0
                && IntStream.of(zones).anyMatch(zone -> group.othersInZone(zone, from) < crowding)
                && model.bestTarget(group, from) instanceof Host to
                && to.wantsReplicas()
                && group.mayMove(from, to)
                && group.othersInZone(to.zone, from) < crowding) {
            group.move(from, to);
            return true;
        }
        return false;
    }

    /// Moves replicas from the fullest to the emptiest nodes, until the counts of each pool differ
    /// by at most one or the zones allow no more.
    void evenOutCounts() {
        for (int pool = 0; pool < model.pools; pool++) {
            NavigableSet<Host> byCount = new TreeSet<>(ClusterModel.byCount(pool));
            byCount.addAll(hosts);
            while (byCount.size() > 1) {
                Host from = byCount.removeLast();
                if (moveOne(from, byCount, pool)) {
                    byCount.add(from);
                }
            }
        }
    }

    private boolean moveOne(Host from, NavigableSet<Host> byCount, int pool) {
        Map<Integer, List<Group>> movableByZone = new HashMap<>();
        for (Host to : byCount) {
            int gap = from.counts[pool] - to.counts[pool];
            if (gap < 2) {
                break;
            }
            List<Group> movable =
                    movableByZone.computeIfAbsent(to.zone, zone -> movable(from, zone));
            Group best = null;
            double lowestCost = Double.MAX_VALUE;
            for (Group group : movable) {
                if (group.pool == pool) {
                    double cost = cost(group, from, (from.bytes - to.bytes) / gap);
                    if (cost < lowestCost && fits(group, from, to)) {
                        best = group;
                        lowestCost = cost;
                    }
                }
            }
            if (best != null) {
                byCount.remove(to);
                best.move(from, to);
                byCount.add(to);
                return true;
            }
        }
        return false;
    }

    /// Prefers a replica that is only planned and so moves for free, then a group without another
    /// move, then the size that also evens out the bytes.
    private static double cost(Group group, Host from, long idealBytes) {
        int rank = group.isNewOn(from) ? 0 : group.intent.moving() || group.isChanged() ? 2 : 1;
        double distance = Math.abs(group.load.bytes() - idealBytes);
        return rank + distance / (distance + MIN_EXCESS_BYTES);
    }

    private static boolean fits(Group group, Host from, Host to) {
        return to.canTake(group)
                && to.fillWith(group.load.bytes()) <= MAX_TARGET_FILL
                && group.mayMove(from, to);
    }

    private static List<Group> movable(Host from, int zone) {
        List<Group> movable = new ArrayList<>();
        for (Group group : from.groups) {
            if (group.keepsZoneSpread(from, zone) && group.isHealthy()) {
                movable.add(group);
            }
        }
        return movable;
    }

    /// Returns the nodes that are neither the source nor the target of a move that can progress.
    private List<Host> idleHosts() {
        Set<Integer> busy = new HashSet<>();
        for (Group group : model.groups) {
            if (group.intent.moving() && group.hasQuorum()) {
                busy.addAll(group.intent.catchingUp());
                busy.addAll(group.intent.outgoing());
            }
        }
        return hosts.stream()
                .filter(host -> !busy.contains(host.id()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /// Moves the largest replica that fits elsewhere off each node whose disk is filling up.
    private List<Group> relieveFullDisks() {
        List<Host> remaining = idleHosts();
        remaining.sort(Comparator.comparingDouble(host -> host.fillWith(0)));
        List<Group> changed = new ArrayList<>();
        while (!remaining.isEmpty() && remaining.getLast().fillWith(0) > HIGH_FILL) {
            Host from = remaining.removeLast();
            for (Host to : remaining) {
                Group largest =
                        swappable(from, to).stream()
                                .max(Comparator.comparingLong(group -> group.load.bytes()))
                                .orElse(null);
                if (largest != null && largest.load.bytes() >= MIN_RELIEF_BYTES) {
                    largest.move(from, to);
                    changed.add(largest);
                    remaining.remove(to);
                    break;
                }
            }
        }
        return changed;
    }

    /// Disk use or load.
    ///
    /// @param band the excess over the mean that is tolerated
    /// @param limit the mean plus the band
    private record Usage(
            ToLongFunction<Host> ofHost, ToLongFunction<Load> ofLoad, long band, long limit) {
        long of(Host host) {
            return ofHost.applyAsLong(host);
        }

        /// Returns by how much the swap unloads its source.
        long shift(Group sent, @Nullable Group returned) {
            return ofLoad.applyAsLong(sent.load)
                    - (returned == null ? 0 : ofLoad.applyAsLong(returned.load));
        }
    }

    private Usage usage(ToLongFunction<Host> ofHost, ToLongFunction<Load> ofLoad, long minExcess) {
        double mean = hosts.stream().mapToLong(ofHost).average().orElse(0);
        long band = Math.max(minExcess, (long) (mean * DEAD_BAND));
        return new Usage(ofHost, ofLoad, band, (long) mean + band);
    }

    /// Swaps a large or busy replica of each overloaded node for a smaller one, which keeps the
    /// counts even. A node takes part in at most one swap. Disks that are filling up come first.
    ///
    /// @return the changed groups
    List<Group> evenOutUsage() {
        List<Group> relieved = relieveFullDisks();
        if (!relieved.isEmpty()) {
            return relieved;
        }
        // Nodes with other roles have other data, and would distort the mean.
        Map<NodeRoles, List<Host>> byRoles = new LinkedHashMap<>();
        hosts.forEach(
                host ->
                        byRoles.computeIfAbsent(host.node.roles(), _ -> new ArrayList<>())
                                .add(host));
        List<Group> changed = new ArrayList<>();
        byRoles.values()
                .forEach(
                        alike ->
                                changed.addAll(
                                        new ReplicaBalancer(model, alike).evenOutDiskOrLoad()));
        return changed;
    }

    private List<Group> evenOutDiskOrLoad() {
        Usage disk = usage(host -> host.bytes, Load::bytes, MIN_EXCESS_BYTES);
        List<Group> changed = evenOut(disk, null);
        return changed.isEmpty()
                ? evenOut(
                        usage(
                                host -> host.writeBytesPerSecond,
                                Load::writeBytesPerSecond,
                                MIN_EXCESS_BYTES_PER_SECOND),
                        disk)
                : changed;
    }

    /// @param guarded an earlier measure, whose limit no swap may push a node over
    private List<Group> evenOut(Usage usage, @Nullable Usage guarded) {
        List<Host> remaining = idleHosts();
        remaining.sort(Comparator.comparingLong(usage::of));
        List<Group> changed = new ArrayList<>();
        while (!remaining.isEmpty() && usage.of(remaining.getLast()) > usage.limit) {
            Host from = remaining.removeLast();
            // The zones may allow swaps only within the node's own.
            List<Host> partners =
                    Stream.concat(
                                    remaining.stream().limit(MAX_PARTNERS),
                                    remaining.stream()
                                            .filter(host -> host.zone == from.zone)
                                            .limit(MAX_PARTNERS))
                            .distinct()
                            .toList();
            for (Host to : partners) {
                if (changed.addAll(swap(from, to, usage, guarded))) {
                    remaining.remove(to);
                    break;
                }
            }
        }
        return changed;
    }

    /// Makes the swap that lowers the higher of both nodes most, if by a quarter of the band.
    private static List<Group> swap(Host from, Host to, Usage usage, @Nullable Usage guarded) {
        List<@Nullable Group> returnable = new ArrayList<>();
        returnable.add(null);
        returnable.addAll(swappable(to, from));
        long gap = usage.of(from) - usage.of(to);
        long bestGain = usage.band / 4;
        List<Group> best = List.of();
        for (Group sent : swappable(from, to)) {
            for (Group returned : returnable) {
                boolean keepsCounts =
                        returned == null
                                ? from.counts[sent.pool] > to.counts[sent.pool]
                                : returned.pool == sent.pool;
                long shift = usage.shift(sent, returned);
                long gain = Math.min(shift, gap - shift);
                if (keepsCounts
                        && gain > bestGain
                        && (guarded == null
                                || staysWithin(guarded, from, to, guarded.shift(sent, returned)))) {
                    bestGain = gain;
                    best = returned == null ? List.of(sent) : List.of(sent, returned);
                }
            }
        }
        if (!best.isEmpty()) {
            best.getFirst().move(from, to);
        }
        if (best.size() == 2) {
            best.getLast().move(to, from);
        }
        return best;
    }

    private static boolean staysWithin(Usage usage, Host from, Host to, long shift) {
        return shift == 0 || usage.of(shift > 0 ? to : from) + Math.abs(shift) <= usage.limit;
    }

    private static List<Group> swappable(Host from, Host to) {
        return movable(from, to.zone).stream()
                .filter(
                        group ->
                                !group.isChanged()
                                        && !group.intent.moving()
                                        && fits(group, from, to))
                .toList();
    }
}
