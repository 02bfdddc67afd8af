package io.mainstay.configuration.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.configuration.service.DocumentWorkload.Bug;
import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;

/// Runs [DocumentWorkload] on three nodes under every fault.
class DocumentSimulationTest {
    @Test
    void readsAreCurrentAndListenersConverge() {
        SimulationRunner.run(
                "domain/configuration DocumentSimulationTest#readsAreCurrentAndListenersConverge",
                4,
                () -> new DocumentWorkload(Bug.NONE));
    }

    @Test
    @LongTest
    void plantedBugsAreFound() {
        assertThat(failureWith(Bug.NO_READ_BARRIER)).contains("stale read");
        assertThat(failureWith(Bug.NO_COMPARE_AND_SET)).contains("lost update");
        assertThat(failureWith(Bug.NO_NOTIFICATIONS)).contains("outdated listeners");
    }

    private static String failureWith(Bug bug) {
        return SimulationRunner.firstFailure(
                5, 3, FaultMix::allFaults, () -> new DocumentWorkload(bug));
    }
}
