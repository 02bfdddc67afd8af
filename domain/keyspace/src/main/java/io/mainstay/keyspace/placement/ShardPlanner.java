package io.mainstay.keyspace.placement;

import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Move;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Computes the next move or the repair of one namespace. It does no I/O.
public final class ShardPlanner {
    private ShardPlanner() {}

    /// Whether the namespace has the wanted number of even shards, all in these groups.
    public static boolean isPlaced(NamespacePlacement placement, List<Integer> pool) {
        IntSummaryStatistics sizes =
                placement.shards().stream()
                        .mapToInt(shard -> shard.slots().size())
                        .summaryStatistics();
        return sizes.getCount() == placement.wantedShards()
                && sizes.getMax() - sizes.getMin() <= 1
                && placement.shards().stream().map(Shard::group).allMatch(pool::contains);
    }

    /// Returns a move towards even shards, or null if none is needed or there are too few groups. The
    /// largest shards stay, so no slot moves twice.
    ///
    /// @param pool the groups that may hold the namespace, the least loaded first
    static @Nullable Move nextMove(NamespacePlacement placement, List<Integer> pool, long epoch) {
        int count = placement.wantedShards();
        if (pool.size() < count) {
            return null;
        }
        List<Integer> chosen =
                pool.stream()
                        .sorted(Comparator.comparingInt(group -> -placement.slotsIn(group).size()))
                        .limit(count)
                        .toList();
        Map<Integer, Integer> surplus = new LinkedHashMap<>();
        placement.shards().forEach(shard -> surplus.put(shard.group(), shard.slots().size()));
        for (int i = 0; i < count; i++) {
            int share = HashSlots.COUNT / count + (i < HashSlots.COUNT % count ? 1 : 0);
            surplus.merge(chosen.get(i), -share, Integer::sum);
        }
        var source = Collections.max(surplus.entrySet(), Map.Entry.comparingByValue());
        var target = Collections.min(surplus.entrySet(), Map.Entry.comparingByValue());
        int slots = Math.min(source.getValue(), -target.getValue());
        return slots == 0
                ? null
                : new Move(
                        epoch,
                        source.getKey(),
                        target.getKey(),
                        placement.slotsIn(source.getKey()).highest(slots));
    }

    /// Whether a group agrees with the directory about a namespace that is not moving.
    static boolean agrees(NamespacePlacement placement, int group, GroupUsage.Part part) {
        Shard shard = placement.shardIn(group);
        return !part.isImporting()
                && part.slots().equals(placement.slotsIn(group))
                && (shard == null || shard.epoch() == part.epoch());
    }

    /// Gives each slot to one of the groups that claim it: one that is serving clients, or else that
    /// with the highest epoch. The groups that lose all slots are listed too.
    ///
    /// @param parts by group, for all that exist
    /// @param fallback the group for the slots that none claims
    static List<Shard> repair(
            NamespacePlacement placement,
            Map<Integer, GroupUsage.Part> parts,
            int fallback,
            long epoch) {
        ToLongFunction<Map.Entry<Integer, GroupUsage.Part>> priority =
                each ->
                        placement.shardIn(each.getKey()) instanceof Shard shard
                                        && shard.epoch() == each.getValue().epoch()
                                ? Long.MAX_VALUE
                                : each.getValue().epoch();
        Map<Integer, SlotSet> assigned = new TreeMap<>();
        SlotSet free = SlotSet.ALL;
        for (var each :
                parts.entrySet().stream()
                        .sorted(Comparator.comparingLong(priority).reversed())
                        .toList()) {
            GroupUsage.Part part = each.getValue();
            if (!part.slots().isEmpty() || part.isImporting()) {
                assigned.put(each.getKey(), free.intersect(part.slots()));
                free = free.minus(part.slots());
            }
        }
        if (!free.isEmpty()) {
            assigned.merge(fallback, free, SlotSet::plus);
        }
        return assigned.entrySet().stream()
                .map(each -> new Shard(each.getKey(), epoch, each.getValue()))
                .toList();
    }
}
