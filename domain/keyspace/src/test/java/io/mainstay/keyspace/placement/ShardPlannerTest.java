package io.mainstay.keyspace.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Move;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

class ShardPlannerTest {
    private static final SlotSet UPPER = SlotSet.ALL.highest(100);
    private static final SlotSet LOWER = SlotSet.ALL.minus(UPPER);

    @Test
    void reshardingConvergesAndMovesNoSlotTwice() {
        Random random = new Random(1);
        NamespacePlacement placement = NamespacePlacement.initial("shop", 0);
        for (int round = 0; round < 20; round++) {
            List<Integer> pool =
                    new ArrayList<>(IntStream.range(1 + round, 21 + round).boxed().toList());
            placement = placement.withWantedShards(1 + random.nextInt(pool.size()));
            SlotSet moved = SlotSet.EMPTY;
            while (ShardPlanner.nextMove(placement, pool, placement.version() + 1)
                    instanceof Move move) {
                assertThat(moved.intersect(move.slots())).isEqualTo(SlotSet.EMPTY);
                moved = moved.plus(move.slots());
                placement = placement.withMove(move).afterMove(move);
                Collections.shuffle(pool, random);
            }
            assertThat(ShardPlanner.isPlaced(placement, pool)).isTrue();
            assertThat(placement.shards().stream().map(Shard::slots).reduce(SlotSet::plus))
                    .contains(SlotSet.ALL);
        }
    }

    private static GroupUsage.Part part(long epoch, SlotSet slots) {
        return new GroupUsage.Part(epoch, slots, epoch, false, 0, List.of());
    }

    private static List<Shard> repair(GroupUsage.Part first, GroupUsage.Part second) {
        return ShardPlanner.repair(
                NamespacePlacement.initial("shop", 1), Map.of(1, first, 2, second), 3, 9);
    }

    @Test
    void repairKeepsTheGroupThatServesClients() {
        assertThat(repair(part(0, SlotSet.ALL), part(5, UPPER)))
                .containsExactly(new Shard(1, 9, SlotSet.ALL), new Shard(2, 9, SlotSet.EMPTY));
    }

    @Test
    void repairOtherwisePrefersTheLatestClaim() {
        assertThat(repair(part(3, SlotSet.ALL), part(5, UPPER)))
                .containsExactly(new Shard(1, 9, LOWER), new Shard(2, 9, UPPER));
    }

    @Test
    void repairReassignsUnclaimedSlots() {
        assertThat(repair(part(5, LOWER), part(0, SlotSet.EMPTY)))
                .containsExactly(new Shard(1, 9, LOWER), new Shard(3, 9, UPPER));
    }
}
