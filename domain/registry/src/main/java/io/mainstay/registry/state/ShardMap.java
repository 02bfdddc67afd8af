package io.mainstay.registry.state;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.registry.command.ShardMapCommand;
import io.mainstay.registry.command.ShardMapCommand.SlotMove;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The raft group of each slot that has left its services group. Immutable.
///
/// @param move the move in progress, if any
/// @param isCommitted its outcome; null while its slots are being copied
@Encoded
public record ShardMap(
        Map<Integer, Integer> owners,
        long lastMove,
        @Nullable SlotMove move,
        @Nullable Boolean isCommitted) {
    static final ShardMap EMPTY = new ShardMap(Map.of(), 0, null, null);

    /// @param homes the services group of each slot
    public int ownerOf(int slot, SlotMap homes) {
        Integer owner = owners.get(slot);
        return owner == null ? homes.groupOfSlot(slot) : owner;
    }

    /// Returns the least number of slots that must still move until these shards have equal shares.
    public int slotsToMove(List<Integer> shards) {
        int share = SlotMap.SLOTS / Math.max(1, shards.size());
        int[] counts =
                shards.stream()
                        .mapToInt(shard -> Collections.frequency(owners.values(), shard))
                        .toArray();
        long inPlace =
                IntStream.of(counts).map(count -> Math.min(count, share)).sum()
                        + Math.min(
                                IntStream.of(counts).filter(count -> count > share).count(),
                                SlotMap.SLOTS - (long) share * shards.size());
        return (int) Math.max(SlotMap.SLOTS - inPlace, move == null ? 0 : move.slots().size());
    }

    /// Whether this map has a decision that the other lacks.
    public boolean isAfter(ShardMap other) {
        return lastDecided() > other.lastDecided();
    }

    private long lastDecided() {
        return move != null && isCommitted == null ? lastMove - 1 : lastMove;
    }

    /// Returns null if the command has no effect.
    @Nullable ShardMap after(ShardMapCommand command) {
        return switch (command) {
            case ShardMapCommand.Begin(long previous, SlotMove next, boolean commits) ->
                    move != null || previous != lastMove || next.id() <= lastMove
                            ? null
                            : commits
                                    ? committed(next)
                                    : new ShardMap(owners, next.id(), next, null);
            case ShardMapCommand.Decide(long id, boolean commits) ->
                    move == null || id != lastMove || isCommitted != null
                            ? null
                            : commits ? committed(move) : new ShardMap(owners, id, move, false);
            case ShardMapCommand.End(long id) ->
                    id != lastMove || isCommitted == null
                            ? null
                            : new ShardMap(owners, id, null, null);
        };
    }

    private ShardMap committed(SlotMove done) {
        Map<Integer, Integer> changed = new HashMap<>(owners);
        done.slots().forEach(slot -> changed.put(slot, done.target()));
        return new ShardMap(Collections.unmodifiableMap(changed), done.id(), done, true);
    }
}
