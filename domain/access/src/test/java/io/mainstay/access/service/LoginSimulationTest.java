package io.mainstay.access.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;

/// Runs [LoginWorkload] on three nodes under every fault.
class LoginSimulationTest {

    @Test
    void revokedLoginsEndOnEveryNodeAndOthersLast() {
        SimulationRunner.run(
                "domain/access LoginSimulationTest#revokedLoginsEndOnEveryNodeAndOthersLast",
                4,
                () -> new LoginWorkload(true));
    }

    @Test
    @LongTest
    void missingRecheckIsFound() {
        assertThat(
                        SimulationRunner.firstFailure(
                                5, 3, FaultMix::allFaults, () -> new LoginWorkload(false)))
                .contains("still has access");
    }
}
