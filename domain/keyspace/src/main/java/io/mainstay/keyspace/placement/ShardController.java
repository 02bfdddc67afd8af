package io.mainstay.keyspace.placement;

import io.mainstay.common.Result;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Move;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;
import io.mainstay.keyspace.state.KeyspaceMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Starts the moves of namespaces, at the leader of the home group. Confined to the placement loop.
///
/// It also compares the directory with the groups' own claims, and repairs it. They differ after a group
/// is lost, or after a recovery from replicas that lagged. Every decision is a conditional update, based
/// on reports that were requested at the row's present version. So a former leader can do no harm.
final class ShardController {
    private static final Logger LOG = LoggerFactory.getLogger(ShardController.class);
    private static final int MAX_MOVES = 4;
    private static final long MIN_IMBALANCE_BYTES = 16 << 20;
    private static final long MIN_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final String NO_ROOM = "the nodes of the target group have no room for the keys";

    /// @param rows the directory before the request
    private record Report(
            GroupUsage usage, Map<String, NamespacePlacement> rows, long requestedAt) {}

    private record Backoff(long startedAt, long nanos) {}

    private final PlacementParts node;
    private final KeyGroups groups;
    private final KeyspaceMachine home;
    private final Map<Integer, Report> reports = new TreeMap<>();
    private final Set<Integer> polling = new HashSet<>();
    private final Set<String> repairing = new HashSet<>();
    private final Map<String, Backoff> backoffs = new HashMap<>();
    private boolean hasNewReports;
    private boolean isUpdating;

    ShardController(PlacementParts node, KeyspaceMachine home) {
        this.node = node;
        this.groups = node.groups();
        this.home = home;
    }

    void tick() {
        if (!home.view().clients().hasLevel6()) {
            return;
        }
        reports.keySet().removeIf(groups::isLost);
        if (hasNewReports && !isUpdating) {
            hasNewReports = false;
            plan();
        }
        poll(groups.home());
        groups.all().forEach(this::poll);
    }

    private void poll(int group) {
        long now = node.clock().nanoTime();
        Map<String, NamespacePlacement> rows = node.directory().rows();
        boolean isRecent =
                reports.get(group) instanceof Report last
                        && now - last.requestedAt < UsageTracker.INTERVAL.toNanos()
                        && last.rows.equals(rows);
        if (isRecent || !polling.add(group)) {
            return;
        }
        node.keys()
                .read(
                        group,
                        GroupUsage.QUERY,
                        group == groups.home(),
                        node.onLoop(
                                result -> {
                                    polling.remove(group);
                                    if (result
                                                    instanceof
                                                    Result.Applied<GroupUsage>(GroupUsage usage)
                                            && usage.isInitialized()) {
                                        reports.put(group, new Report(usage, rows, now));
                                        node.usage().onReport(group, usage);
                                        hasNewReports = true;
                                    } else {
                                        reports.remove(group);
                                    }
                                }));
    }

    private void plan() {
        Set<String> names = new TreeSet<>(node.directory().rows().keySet());
        reports.values().forEach(report -> names.addAll(report.usage.parts().keySet()));
        ClusterUsage usage = node.usage().recent();
        for (Iterator<String> each = names.iterator(); each.hasNext() && !isUpdating; ) {
            plan(node.directory().placementOf(each.next()), usage);
        }
    }

    private void plan(NamespacePlacement placement, ClusterUsage usage) {
        if (placement.move() instanceof Move move) {
            if (groups.isLost(move.source()) || groups.isLost(move.target())) {
                update(placement, placement.settled(""));
            }
            return;
        }
        Map<Integer, GroupUsage.Part> parts = currentParts(placement);
        long epoch =
                1
                        + parts.values().stream()
                                .mapToLong(GroupUsage.Part::highestEpoch)
                                .reduce(placement.version(), Math::max);
        boolean hasLostShard =
                placement.shards().stream().map(Shard::group).anyMatch(groups::isLost);
        if (placement.isRepairing() && !hasLostShard) {
            applyRepair(placement);
        } else if (hasLostShard
                || !parts.entrySet().stream()
                        .allMatch(
                                each ->
                                        ShardPlanner.agrees(
                                                placement, each.getKey(), each.getValue()))) {
            startRepair(placement, parts, epoch);
        } else if (groups.spreadsNamespaces()
                || placement.wantedShards() > 1
                || placement.isSplit()) {
            groups.growPool(placement.namespace(), placement.wantedShards());
            place(placement, parts, usage, epoch);
        }
    }

    private Map<Integer, GroupUsage.Part> currentParts(NamespacePlacement placement) {
        Map<Integer, GroupUsage.Part> parts = new TreeMap<>();
        reports.forEach(
                (group, report) -> {
                    NamespacePlacement then = report.rows.get(placement.namespace());
                    if (placement.version() == (then == null ? 0 : then.version())) {
                        parts.put(
                                group,
                                report.usage.part(placement.namespace(), group == groups.home()));
                    }
                });
        return parts;
    }

    private void place(
            NamespacePlacement placement,
            Map<Integer, GroupUsage.Part> parts,
            ClusterUsage usage,
            long epoch) {
        List<Integer> pool = groups.poolOf(placement.namespace());
        Move move =
                ShardPlanner.isPlaced(placement, pool)
                        ? balance(placement, pool, parts, usage, epoch)
                        : ShardPlanner.nextMove(placement, byLoad(placement, pool, usage), epoch);
        if (move == null
                || !parts.containsKey(move.target())
                || !(parts.get(move.source()) instanceof GroupUsage.Part source)) {
            if (move == null && !placement.problem().isEmpty()) {
                update(placement, placement.settled(""));
            }
            return;
        }
        List<Move> running = runningMoves();
        if (running.size() >= MAX_MOVES
                || running.stream().anyMatch(other -> other.target() == move.target())) {
            return;
        }
        long bytes =
                (source.bytes() - source.evictableBytes())
                        * move.slots().size()
                        / source.slots().size();
        long limit = Math.min(node.sharedLimitBytes().getAsLong(), home.view().memory().maxBytes());
        if (!usage.hasRoom(move.source(), move.target(), bytes, limit)) {
            if (!placement.problem().equals(NO_ROOM) && !ShardPlanner.isPlaced(placement, pool)) {
                update(placement, placement.settled(NO_ROOM));
            }
        } else if (tryPassBackoff(placement)) {
            update(placement, placement.withMove(move));
        }
    }

    private List<Move> runningMoves() {
        return node.directory().rows().values().stream()
                .map(NamespacePlacement::move)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Orders the groups that respond, or that already have a shard, by their size in MiB and their namespaces.
    private List<Integer> byLoad(
            NamespacePlacement placement, List<Integer> pool, ClusterUsage usage) {
        Map<Integer, Integer> namespaces = new HashMap<>();
        node.directory()
                .rows()
                .values()
                .forEach(
                        row ->
                                row.shards()
                                        .forEach(
                                                shard ->
                                                        namespaces.merge(
                                                                shard.group(), 1, Integer::sum)));
        runningMoves().forEach(move -> namespaces.merge(move.target(), 1, Integer::sum));
        return pool.stream()
                .filter(group -> reports.containsKey(group) || placement.shardIn(group) != null)
                .sorted(
                        Comparator.comparingLong(
                                group ->
                                        (usage.bytesOf(group) >> 20)
                                                + namespaces.getOrDefault(group, 0)))
                .toList();
    }

    /// Moves a whole shard to the smallest group, if that clearly reduces a large difference.
    private @Nullable Move balance(
            NamespacePlacement placement,
            List<Integer> pool,
            Map<Integer, GroupUsage.Part> parts,
            ClusterUsage usage,
            long epoch) {
        Integer target =
                pool.stream()
                        .filter(group -> placement.shardIn(group) == null)
                        .min(Comparator.comparingLong(usage::bytesOf))
                        .orElse(null);
        if (target == null || !groups.isAutoBalanced() || !usage.isComplete()) {
            return null;
        }
        for (Shard shard : placement.shards()) {
            long gap = usage.bytesOf(shard.group()) - usage.bytesOf(target);
            if (gap > Math.max(MIN_IMBALANCE_BYTES, usage.bytesOf(target))
                    && parts.get(shard.group()) instanceof GroupUsage.Part part
                    && part.bytes() > gap / 64
                    && part.bytes() < gap / 4 * 3
                    && runningMoves().isEmpty()) {
                return new Move(epoch, shard.group(), target, shard.slots());
            }
        }
        return null;
    }

    private boolean tryPassBackoff(NamespacePlacement placement) {
        long now = node.clock().nanoTime();
        Backoff last = placement.problem().isEmpty() ? null : backoffs.get(placement.namespace());
        if (last != null && now - last.startedAt < last.nanos) {
            return false;
        }
        backoffs.put(
                placement.namespace(),
                new Backoff(
                        now,
                        last == null
                                ? MIN_BACKOFF_NANOS
                                : Math.min(MAX_BACKOFF_NANOS, 2 * last.nanos)));
        return true;
    }

    /// Waits for the reports of all groups, since any of them may have the missing slots.
    private void startRepair(
            NamespacePlacement placement, Map<Integer, GroupUsage.Part> parts, long epoch) {
        groups.growPool(placement.namespace(), 1);
        List<Integer> pool = groups.poolOf(placement.namespace());
        if (pool.isEmpty()
                || !parts.containsKey(groups.home())
                || !parts.keySet().containsAll(groups.all())
                || !placement.shards().stream()
                        .map(Shard::group)
                        .allMatch(group -> parts.containsKey(group) || groups.isLost(group))) {
            return;
        }
        SlotSet lost =
                parts.values().stream()
                        .map(GroupUsage.Part::slots)
                        .reduce(SlotSet.ALL, SlotSet::minus);
        if (!lost.isEmpty()) {
            LOG.error(
                    "Redis keys of namespace '{}' are lost: no raft group has the hash slots {}. They restart empty",
                    placement.namespace(),
                    lost);
        }
        update(
                placement,
                placement.withRepair(
                        epoch, ShardPlanner.repair(placement, parts, pool.getFirst(), epoch)));
    }

    private void applyRepair(NamespacePlacement placement) {
        if (repairing.add(placement.namespace())) {
            applyRepair(placement, placement.shards().iterator());
        }
    }

    private void applyRepair(NamespacePlacement placement, Iterator<Shard> remaining) {
        if (!remaining.hasNext()) {
            repairing.remove(placement.namespace());
            update(placement, placement.settled(""));
            return;
        }
        Shard shard = remaining.next();
        node.write(
                shard.group(),
                new KeyspaceCommand.RetainSlots(
                        placement.namespace(), shard.epoch(), shard.slots()),
                result -> {
                    if (result.isApplied()) {
                        applyRepair(placement, remaining);
                    } else {
                        repairing.remove(placement.namespace());
                    }
                });
    }

    private void update(NamespacePlacement old, NamespacePlacement changed) {
        isUpdating = true;
        node.directory().update(old, changed, node.onLoop(_ -> isUpdating = false));
    }
}
