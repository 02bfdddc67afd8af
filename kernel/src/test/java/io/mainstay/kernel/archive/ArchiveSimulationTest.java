package io.mainstay.kernel.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.archive.ArchiveWorkload.Variant;
import io.mainstay.kernel.group.PlacementGuest;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;

import org.junit.jupiter.api.Test;

/// Archives a cluster that grows, elects, creates and moves groups, and loses nodes.
class ArchiveSimulationTest {
    private static final long FIRST_SEED = Long.getLong("mainstay.seed", 1);
    private static final int SEEDS = Integer.getInteger("mainstay.seeds", TestScale.of(1, 4, 80));

    private static ArchiveWorkload run(long seed, Variant variant) {
        ArchiveWorkload workload = new ArchiveWorkload(seed, variant);
        PlacementGuest.run(seed, variant == Variant.BUSY ? 5 : 4, 6_000, workload);
        System.out.printf(
                "%s, seed %d: %d restore points in %d chains%n",
                variant, seed, workload.checker.checkedPoints, workload.checker.chains.size());
        return workload;
    }

    @Test
    void everyRestorePointHasTheSourcesStateAndOldOnesArePruned() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            ArchiveWorkload workload = run(seed, Variant.NONE);
            assertThat(workload.checker.checkedPoints).isGreaterThan(10);
            assertThat(workload.checker.hasTrimmedLog).isTrue();
            PointId first = workload.checker.chains.iterator().next();
            assertThat(workload.store.keys("archive/c/points/" + first.key())).isEmpty();
        }
    }

    @Test
    @LongTest
    void everyRestorePointOfABusyClusterHasTheSourcesState() {
        assertThat(run(FIRST_SEED, Variant.BUSY).checker.checkedPoints).isGreaterThan(10);
    }

    @Test
    @LongTest
    void gapStartsANewChain() {
        assertThat(run(FIRST_SEED, Variant.LONG_OUTAGE).checker.chains).hasSizeGreaterThan(1);
    }

    @Test
    void inconsistentCutIsCaught() {
        assertThatThrownBy(() -> run(FIRST_SEED, Variant.STAGGERED_CUTS))
                .hasMessageContaining("without its cause");
    }
}
