package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.function.Supplier;

/// Four nodes gain and lose replicas of single data groups without a restart, under every fault.
class ReplicaMoveSimulationTest {

    @Test
    void acknowledgedPayloadsSurviveMoves() {
        run("acknowledgedPayloadsSurviveMoves", 0, PayloadWorkload::new);
    }

    /// The first voter set has only node 1. Its later replicas replay that history, and must not
    /// take themselves for the sole voter.
    @Test
    void returningBootstrapNodeDoesNotElectItself() {
        run("returningBootstrapNodeDoesNotElectItself", 1, LedgerWorkload::new);
    }

    private static void run(String method, int bootstrapNodes, Supplier<SimWorkload> workload) {
        SimChecker.Counts counts =
                SimulationRunner.run(
                        "kernel ReplicaMoveSimulationTest#" + method,
                        2,
                        4,
                        () ->
                                FaultMix.allFaultsWith(
                                        mix -> {
                                            mix.replicaMoveMs = 400;
                                            mix.bootstrapNodes = bootstrapNodes;
                                            mix.opMs = 25;
                                            mix.chaosMs = 5_000;
                                        }),
                        workload,
                        PlantedBug.NONE);

        assertThat(counts.replicasRemoved).isPositive();
        assertThat(counts.replicasAdded).isPositive();
    }
}
