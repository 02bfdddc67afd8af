package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.nio.charset.StandardCharsets;

/// Runs the kernel under all faults at once. No acknowledged write is lost, no replicas diverge, no
/// read is stale, no term has two leaders, and all replicas converge when the faults end.
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(value = QuietLog.LOG, mode = ResourceAccessMode.READ)
class RaftSimulationTest {

    @Test
    void threeVotersLoseNothing() {
        SimulationRunner.run(
                "kernel RaftSimulationTest#threeVotersLoseNothing",
                10,
                3,
                FaultMix::allFaults,
                LedgerWorkload::new,
                PlantedBug.NONE);
    }

    /// Most faults hit groups that live on shared heartbeats.
    @Test
    void mostlyIdleGroupsLoseNothing() {
        SimulationRunner.run(
                "kernel RaftSimulationTest#mostlyIdleGroupsLoseNothing",
                5,
                3,
                () ->
                        FaultMix.allFaultsWith(
                                mix -> {
                                    mix.chaosMs = 30_000;
                                    mix.opMs = 300;
                                    mix.readShare = 0.5;
                                }),
                LedgerWorkload::new,
                PlantedBug.NONE);
    }

    @Test
    void followersWithFullDisksServeCurrentStateAndLoseNothing() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#followersWithFullDisksServeCurrentStateAndLoseNothing",
                        5,
                        3,
                        () ->
                                FaultMix.allFaultsWith(
                                        mix -> {
                                            mix.fullDiskMs = 800;
                                            mix.loss = 0.002;
                                            mix.snapshotBytes = 8_000;
                                        }),
                        LedgerWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.stepsAheadOfLog).isPositive();
    }

    @Test
    void replicasWithoutRoomForASnapshotRestartAndLoseNothing() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#replicasWithoutRoomForASnapshotRestartAndLoseNothing",
                        3,
                        3,
                        () ->
                                FaultMix.allFaultsWith(
                                        mix -> {
                                            mix.exhaustedHeapShare = 0.3;
                                            mix.snapshotBytes = 2_000;
                                        }),
                        LedgerWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.restartsForSnapshots).isPositive();
    }

    @Test
    @LongTest
    void votersWhoseDriversSyncLoseNothing() {
        SimulationRunner.run(
                "kernel RaftSimulationTest#votersWhoseDriversSyncLoseNothing",
                3,
                3,
                () -> FaultMix.allFaultsWith(mix -> mix.driversSync = true),
                LedgerWorkload::new,
                PlantedBug.NONE);
    }

    /// Leaders change while an apply thread stalls, which then finds the next leader's entries or snapshot.
    @Test
    void lostLeadershipIsReportedBeforeTheNextLeadersEntries() {
        SimulationRunner.run(
                "kernel RaftSimulationTest#lostLeadershipIsReportedBeforeTheNextLeadersEntries",
                5,
                3,
                () ->
                        FaultMix.allFaultsWith(
                                mix -> {
                                    mix.applyStallMs = 600;
                                    mix.resignMs = 300;
                                    mix.snapshotBytes = 4_000;
                                }),
                LedgerWorkload::new,
                PlantedBug.NONE);
    }

    /// One node bootstraps, three join it, and voters are added and removed under all faults.
    @Test
    void aClusterThatGrowsLosesNothing() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#aClusterThatGrowsLosesNothing",
                        5,
                        4,
                        () ->
                                FaultMix.allFaultsWith(
                                        mix -> {
                                            mix.bootstrapNodes = 1;
                                            mix.votersMs = 150;
                                        }),
                        LedgerWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.voterChanges).isPositive();
    }

    /// One of three nodes is lost with its disk during the faults, and a fourth replaces it.
    @Test
    void lostNodeIsReplaced() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#lostNodeIsReplaced",
                        3,
                        4,
                        () ->
                                FaultMix.allFaultsWith(
                                        mix -> {
                                            mix.bootstrapNodes = 1;
                                            mix.nodeLossMs = 3_000;
                                            mix.snapshotBytes = 8_000;
                                        }),
                        PayloadWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.voterChanges).isPositive();
    }

    /// The outcome of a forwarded command is known across leader changes, unless a snapshot
    /// replaced its entry.
    @Test
    void forwardedProposalsAreAppliedOnce() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#forwardedProposalsAreAppliedOnce",
                        5,
                        3,
                        () ->
                                FaultMix.allFaultsWith(
                                        mix -> {
                                            mix.submitShare = 1;
                                            mix.resignMs = 500;
                                            mix.powerMs = 0;
                                            mix.blackoutMs = 0;
                                            mix.throwMs = 0;
                                            mix.snapshotBytes = 10_000_000;
                                        }),
                        LedgerWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.submitted).isPositive();
        assertThat(total.submittedUnknown).isLessThan(total.submitted / 20);
    }

    /// A disconnect with an immediate reconnect does not depose the leader, even if it has no other
    /// follower.
    @Test
    void disconnectCausesNoElection() {
        for (int seed = 1; seed <= 4; seed++) {
            KernelSimulation.Report report =
                    KernelSimulation.run(
                            seed,
                            3,
                            FaultMix.allFaultsWith(RaftSimulationTest::onlyDisconnects),
                            new LedgerWorkload(),
                            PlantedBug.NONE);
            assertThat(report.counts().elections).as("one for each group").isEqualTo(4);
        }
    }

    @Test
    void nodeWithAnOlderEngineInteroperates() {
        SimulationRunner.run(
                "kernel RaftSimulationTest#nodeWithAnOlderEngineInteroperates",
                3,
                3,
                () -> FaultMix.allFaultsWith(mix -> mix.olderNode = 2),
                LedgerWorkload::new,
                PlantedBug.NONE);
    }

    private static void onlyDisconnects(FaultMix mix) {
        mix.oneNodeDown = true;
        // A lost fetch request would make the follower time out its leader.
        mix.requestMs = 1_000;
        mix.disconnectMs = 400;
        mix.loss = 0;
        mix.duplicates = 0;
        mix.delayMs = 0;
        mix.partitionMs = 0;
        mix.killMs = 0;
        mix.powerMs = 0;
        mix.blackoutMs = 0;
        mix.stallMs = 0;
        mix.resignMs = 0;
        mix.throwMs = 0;
    }

    @Test
    void soleVoterLosesNothing() {
        SimulationRunner.run(
                "kernel RaftSimulationTest#soleVoterLosesNothing",
                10,
                1,
                FaultMix::allFaults,
                LedgerWorkload::new,
                PlantedBug.NONE);
    }

    /// Memory-only writes are lost only in a power cut, and only the most recent ones.
    @Test
    void soleVoterLosesMemoryWritesOnlyInAPowerCut() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#soleVoterLosesMemoryWritesOnlyInAPowerCut",
                        5,
                        1,
                        () ->
                                FaultMix.allFaultsWith(
                                        mix -> {
                                            mix.memoryShare = 0.7;
                                            mix.powerMs = 1_000;
                                            mix.killMs = 1_500;
                                            mix.snapshotBytes = 4_000;
                                            mix.syncMs = 20;
                                        }),
                        LedgerWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.remembered).isPositive();
    }

    @Test
    void soleVoterNeverLosesOldPayloads() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#soleVoterNeverLosesOldPayloads",
                        5,
                        1,
                        () -> manyPowerCuts(),
                        PayloadWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.sealedBytes).isPositive();
    }

    @Test
    void votersNeverLoseOldPayloads() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#votersNeverLoseOldPayloads",
                        3,
                        3,
                        () -> FaultMix.allFaults(),
                        PayloadWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.sealedBytes).isPositive();
        assertThat(total.pieces).isPositive();
    }

    /// Replicas that join, or were down for long, have every payload before they install a
    /// snapshot.
    @Test
    @LongTest
    void payloadsAreTransferredWithSnapshots() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#payloadsAreTransferredWithSnapshots",
                        3,
                        4,
                        RaftSimulationTest::growing,
                        PayloadWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.voterChanges).isPositive();
        assertThat(total.pieces).isPositive();
    }

    static FaultMix growing() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.bootstrapNodes = 1;
                    mix.votersMs = 150;
                    mix.snapshotBytes = 8_000;
                });
    }

    private static FaultMix manyPowerCuts() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.opMs = 4;
                    mix.powerMs = 1_000;
                    mix.snapshotBytes = 8_000;
                    mix.memoryShare = 0.3;
                });
    }

    @Test
    void theSameSeedIsTheSameRunInEveryJvm() throws Exception {
        long trace = trace(7);
        for (int i = 0; i < (Boolean.getBoolean("mainstay.long") ? 2 : 1); i++) {
            assertThat(inAnotherJvm("7")).isEqualTo(Long.toString(trace));
        }
        assertThat(trace(8)).isNotEqualTo(trace);
    }

    private static long trace(int seed) {
        return KernelSimulation.run(
                        seed, 3, FaultMix.allFaults(), new LedgerWorkload(), PlantedBug.NONE)
                .trace();
    }

    private static String inAnotherJvm(String seed) throws Exception {
        String classPath =
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"));
        Process process =
                new ProcessBuilder(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                classPath,
                                ReplaySeed.class.getName(),
                                seed)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return output.strip();
    }
}
