package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.function.Consumer;

/// Tests sealed segments under all faults. Each run begins without them, and converts its journal.
class SegmentSimulationTest {
    private static SimChecker.Counts run(String test, int nodes, Consumer<FaultMix> change) {
        return SimulationRunner.run(
                "kernel SegmentSimulationTest#" + test,
                3,
                nodes,
                () -> FaultMix.allFaultsWith(change),
                () -> new PayloadWorkload(40),
                PlantedBug.NONE);
    }

    @Test
    void soleVoterKeepsPayloadsThroughPowerCuts() {
        SimChecker.Counts counts =
                run(
                        "soleVoterKeepsPayloadsThroughPowerCuts",
                        1,
                        SegmentSimulationTest::unsyncedReleases);
        assertThat(counts.sealedBytes).isPositive();
        assertThat(counts.linkedSegments).isPositive();
    }

    private static void unsyncedReleases(FaultMix mix) {
        mix.memoryShare = 0.7;
        mix.submitShare = 0;
        mix.powerMs = 700;
        mix.maxStallMs = 600;
        mix.snapshotBytes = 5_000;
    }

    @Test
    void corruptSegmentsAreRepairedFromOtherReplicas() {
        assertThat(
                        run(
                                        "corruptSegmentsAreRepairedFromOtherReplicas",
                                        3,
                                        mix -> mix.bitRotMs = 300)
                                .segmentRepairs)
                .isPositive();
    }
}
