package io.mainstay.kernel.group.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.KernelSimulation;
import io.mainstay.kernel.group.LedgerWorkload;
import io.mainstay.kernel.group.PlantedBug;
import io.mainstay.kernel.group.SimChecker;

import org.junit.jupiter.api.Test;

/// Counts the frames between a leader and its followers under a steady stream of commands.
class ReplicationFrameCountTest {

    /// A batch costs four frames: the entries to each of two followers, and their acknowledgements.
    /// The commit is piggybacked on the next batch, except in `meta`. With separate commit
    /// notifications, the four groups of a simulation need 6.5 frames per entry, including idle
    /// time.
    @Test
    void dataGroupFollowersGetNoSeparateCommitNotification() {
        KernelSimulation.Report report =
                KernelSimulation.run(
                        1,
                        3,
                        FaultMix.allFaultsWith(ReplicationFrameCountTest::disableFaults),
                        new LedgerWorkload(),
                        PlantedBug.NONE);
        SimChecker.Counts counts = report.counts();
        assertThat(counts.acknowledged).isGreaterThan(1_000);
        assertThat((double) counts.frames / counts.acknowledged).isLessThan(6);
    }

    private static void disableFaults(FaultMix mix) {
        mix.heal();
        mix.chaosMs = 1_500;
        mix.opMs = 2;
        mix.readShare = 0;
        mix.submitShare = 0;
        mix.disconnectMs = 0;
        mix.partitionMs = 0;
        mix.killMs = 0;
        mix.powerMs = 0;
        mix.blackoutMs = 0;
        mix.stallMs = 0;
        mix.resignMs = 0;
        mix.throwMs = 0;
    }
}
