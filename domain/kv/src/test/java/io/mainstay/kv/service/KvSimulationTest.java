package io.mainstay.kv.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;

/// Runs [KvWorkload] on three nodes under every fault.
class KvSimulationTest {
    @Test
    void readsWatchesAndLocksAreConsistent() {
        SimulationRunner.run(
                "domain/kv KvSimulationTest#readsWatchesAndLocksAreConsistent",
                4,
                () -> new KvWorkload(KvWorkload.Bug.NONE));
    }

    @Test
    void consulKeysAndLocksAreConsistent() {
        SimulationRunner.run(
                "domain/kv KvSimulationTest#consulKeysAndLocksAreConsistent",
                3,
                () -> new KvWorkload(KvProtocol.CONSUL, KvWorkload.Bug.NONE));
    }

    @Test
    @LongTest
    void plantedBugsAreFound() {
        assertThat(failureWith(KvWorkload.Bug.NO_READ_BARRIER)).contains("stale read");
        assertThat(failureWith(KvWorkload.Bug.NO_NOTIFICATIONS)).contains("missing events");
        assertThat(failureWith(KvWorkload.Bug.LOCAL_KEEP_ALIVE)).contains("two holders");
    }

    private static String failureWith(KvWorkload.Bug bug) {
        return SimulationRunner.firstFailure(5, 3, FaultMix::allFaults, () -> new KvWorkload(bug));
    }
}
