package io.mainstay.keyspace.service;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.PlacementGuest;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs [ShardedKeyspaceWorkload]. `mainstay.seed` and `mainstay.seeds` select the seeds.
@Tag("keyspace-shards")
class KeyShardsSimulationTest {
    @Test
    void historiesStayLinearizableWhileSixNodesMoveKeys() {
        run(6, TestScale.of(12_000, 20_000, 30_000), TestScale.of(1, 4, 40), false);
    }

    @Test
    @LongTest
    void historiesStayLinearizableWhileThirtyNodesMoveKeys() {
        run(30, 20_000, TestScale.of(1, 1, 6), false);
    }

    @Test
    @LongTest
    void staleReadsAtAShardAreFound() {
        assertThatThrownBy(() -> run(6, 20_000, 5, true))
                .hasMessageMatching("(?s).*(stale re|expired key has returned).*");
    }

    private static void run(int nodes, int chaosMs, int seeds, boolean readsStaleViews) {
        long first = Long.getLong("mainstay.seed", 1);
        for (long seed = first;
                seed < first + Integer.getInteger("mainstay.seeds", seeds);
                seed++) {
            var workload = new ShardedKeyspaceWorkload(readsStaleViews);
            PlacementGuest.run(seed, nodes, chaosMs, workload);
            System.out.printf("%d nodes, seed %d: %s%n", nodes, seed, workload.summary());
        }
    }
}
