package io.mainstay.keyspace.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.keyspace.service.KeyspaceWorkload.Bug;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;

/// Runs [KeyspaceWorkload] under every fault.
class KeyspaceSimulationTest {

    private static FaultMix faults() {
        return FaultMix.allFaultsWith(mix -> mix.opMs = 20);
    }

    @Test
    void historiesAreStrictlySerializable() {
        SimulationRunner.run(
                "domain/keyspace KeyspaceSimulationTest#historiesAreStrictlySerializable",
                4,
                3,
                KeyspaceSimulationTest::faults,
                () -> new KeyspaceWorkload(Bug.NONE));
    }

    @Test
    @LongTest
    void singleNodeKeepsWhatItAcknowledged() {
        SimulationRunner.run(
                "domain/keyspace KeyspaceSimulationTest#singleNodeKeepsWhatItAcknowledged",
                1,
                1,
                KeyspaceSimulationTest::faults,
                () -> new KeyspaceWorkload(Bug.NONE));
    }

    @Test
    @LongTest
    void plantedBugsAreFound() {
        assertThat(failureWith(Bug.NO_READ_BARRIER))
                .containsAnyOf("stale read", "expired key has returned");
        assertThat(failureWith(Bug.WRITES_TWICE)).contains("applied twice");
        assertThat(failureWith(Bug.IGNORES_WATCH)).contains("negative stock");
        assertThat(failureWith(Bug.IGNORES_NX)).contains("two lock holders");
        // Entries that went to a consumer which is never woken count as lost.
        assertThat(failureWith(Bug.NO_WAKE_UPS))
                .containsAnyOf("blocked clients", "lost stream entries");
    }

    /// No node dies, so no task may be lost.
    @Test
    @LongTest
    void failoversLoseNoTask() {
        SimulationRunner.run(
                "domain/keyspace KeyspaceSimulationTest#failoversLoseNoTask",
                2,
                3,
                () -> FaultMix.onlyNewLeaders(2_000, 1_000),
                () -> new KeyspaceWorkload(Bug.NONE));
    }

    private static String failureWith(Bug bug) {
        return SimulationRunner.firstFailure(
                20,
                3,
                () -> FaultMix.onlyNewLeaders(2_000, 1_000),
                () -> new KeyspaceWorkload(bug));
    }
}
