package io.mainstay.registry.shard;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.registry.command.ShardMapCommand;
import io.mainstay.registry.command.ShardMapCommand.SlotMove;
import io.mainstay.registry.state.ShardMap;
import io.mainstay.registry.state.SlotOwnership;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Chooses the next slot move. A pure function of its components.
///
/// @param shards the groups that should have equally many slots
/// @param reports of the shards and the services groups, by id
record SlotPlanner(
        ShardMap map, SlotMap homes, List<Integer> shards, SortedMap<Integer, SlotReport> reports) {
    /// Writes to the moving slots wait while this much is copied. A larger slot moves alone.
    private static final long MAX_MOVE_BYTES = 4 << 20;

    @Encoded
    record SlotReport(SlotOwnership ownership, Map<Integer, Long> heapBytes) {}

    /// Finds a group for slots that their owner lacks, because it was lost or recovered from an old replica.
    Optional<ShardMapCommand> repair() {
        Set<Integer> orphans = slotsWhere(slot -> !holds(map.ownerOf(slot, homes), slot));
        if (orphans.isEmpty() || shards.isEmpty()) {
            return Optional.empty();
        }
        for (int group : reports.keySet()) {
            Set<Integer> found =
                    slotsWhere(
                            slot ->
                                    orphans.contains(slot)
                                            && holds(group, slot)
                                            && (shards.contains(group)
                                                    || homes.groupOfSlot(slot) == group));
            if (!found.isEmpty()) {
                return begin(null, group, found, true);
            }
        }
        return begin(null, Collections.min(shards, bySlotCount()), orphans, false);
    }

    /// Empties the services groups, and then evens out the shards.
    Optional<ShardMapCommand> balance() {
        if (shards.isEmpty()) {
            return Optional.empty();
        }
        int target = Collections.min(shards, bySlotCount());
        int source =
                reports.keySet().stream()
                        .filter(group -> !shards.contains(group) && !slotsOf(group).isEmpty())
                        .findFirst()
                        .orElse(Collections.max(shards, bySlotCount()));
        int share = SlotMap.SLOTS / shards.size();
        int count = Math.max(1, share - slotsOf(target).size());
        if (shards.contains(source)) {
            if (slotsOf(source).size() - slotsOf(target).size() < 2) {
                return Optional.empty();
            }
            count = Math.clamp(slotsOf(source).size() - share - 1L, 1, count);
        }
        Set<Integer> slots = new TreeSet<>();
        long bytes = 0;
        for (int slot : slotsOf(source)) {
            bytes += Objects.requireNonNull(reports.get(source)).heapBytes.getOrDefault(slot, 0L);
            if (slots.isEmpty() || (slots.size() < count && bytes <= MAX_MOVE_BYTES)) {
                slots.add(slot);
            }
        }
        return begin(source, target, slots, false);
    }

    private Optional<ShardMapCommand> begin(
            @Nullable Integer source, int target, Set<Integer> slots, boolean isCommitted) {
        long last =
                reports.values().stream()
                        .mapToLong(report -> report.ownership.move())
                        .reduce(map.lastMove(), Math::max);
        return Optional.of(
                new ShardMapCommand.Begin(
                        map.lastMove(),
                        new SlotMove(last + 1, source, target, slots),
                        isCommitted));
    }

    private boolean holds(int group, int slot) {
        return reports.get(group) instanceof SlotReport report
                && report.ownership.writable().contains(slot);
    }

    private Comparator<Integer> bySlotCount() {
        return Comparator.comparingInt(group -> slotsOf(group).size());
    }

    private Set<Integer> slotsOf(int group) {
        return slotsWhere(slot -> map.ownerOf(slot, homes) == group);
    }

    private static Set<Integer> slotsWhere(IntPredicate filter) {
        return IntStream.range(0, SlotMap.SLOTS)
                .filter(filter)
                .boxed()
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
