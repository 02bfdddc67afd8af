package io.mainstay.keyspace.command;

import io.mainstay.common.Check;
import io.mainstay.common.codec.Encoded;
import io.mainstay.keyspace.api.SlotSet;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A row of the directory: the raft groups that hold a namespace's hash slots. Immutable.
///
/// @param version grows with each change, and is at least every epoch
/// @param shards ordered by group
/// @param isRepairing whether the groups have yet to adopt `shards`, so that clients must wait
/// @param problem the reason why the last move did not start or finish, or empty
@Encoded
public record NamespacePlacement(
        String namespace,
        long version,
        int wantedShards,
        List<Shard> shards,
        @Nullable Move move,
        boolean isRepairing,
        String problem) {

    /// @param epoch a fencing token. The group raises it before its slots change, and rejects requests
    ///     for any other. The directory gets it afterwards, so a rejected epoch never becomes valid
    public record Shard(int group, long epoch, SlotSet slots) {}

    /// @param epoch that of both groups after the move
    public record Move(long epoch, int source, int target, SlotSet slots) {}

    /// Returns the placement of a namespace without a row.
    public static NamespacePlacement initial(String namespace, int homeGroup) {
        return new NamespacePlacement(
                namespace, 0, 1, List.of(new Shard(homeGroup, 0, SlotSet.ALL)), null, false, "");
    }

    public boolean isSplit() {
        return shards.size() > 1;
    }

    public @Nullable Shard shardIn(int group) {
        return shards.stream().filter(shard -> shard.group == group).findFirst().orElse(null);
    }

    public SlotSet slotsIn(int group) {
        return shardIn(group) instanceof Shard shard ? shard.slots : SlotSet.EMPTY;
    }

    public Shard shardOf(int slot) {
        for (Shard shard : shards) {
            if (shard.slots.contains(slot)) {
                return shard;
            }
        }
        throw new Check.InvariantViolation("no raft group holds slot " + slot);
    }

    public NamespacePlacement withWantedShards(int count) {
        return new NamespacePlacement(namespace, version + 1, count, shards, move, isRepairing, "");
    }

    public NamespacePlacement withMove(Move started) {
        return new NamespacePlacement(
                namespace, started.epoch, wantedShards, shards, started, false, problem);
    }

    public NamespacePlacement withRepair(long epoch, List<Shard> repaired) {
        return new NamespacePlacement(namespace, epoch, wantedShards, repaired, null, true, "");
    }

    /// Ends a move or a repair.
    ///
    /// @param changed replace the shards in their groups. Shards without slots are dropped
    public NamespacePlacement settled(String newProblem, Shard... changed) {
        Map<Integer, Shard> byGroup = new TreeMap<>();
        Stream.concat(shards.stream(), Stream.of(changed))
                .forEach(shard -> byGroup.put(shard.group, shard));
        byGroup.values().removeIf(shard -> shard.slots.isEmpty());
        return new NamespacePlacement(
                namespace,
                version + 1,
                wantedShards,
                List.copyOf(byGroup.values()),
                null,
                false,
                newProblem);
    }

    public NamespacePlacement afterMove(Move done) {
        return settled(
                "",
                new Shard(done.source, done.epoch, slotsIn(done.source).minus(done.slots)),
                new Shard(done.target, done.epoch, slotsIn(done.target).plus(done.slots)));
    }
}
