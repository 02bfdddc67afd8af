package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.nio.charset.StandardCharsets;

/// The kernel under every fault at once: nothing that was acknowledged is lost, no two members differ, no read is stale, two nodes never lead
/// one term, and everybody agrees when the faults end.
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

    @Test
    void votersWhoseDriversSyncLoseNothing() {
        SimulationRunner.run(
                "kernel RaftSimulationTest#votersWhoseDriversSyncLoseNothing",
                3,
                3,
                () -> FaultMix.allFaultsWith(mix -> mix.driversSync = true),
                LedgerWorkload::new,
                PlantedBug.NONE);
    }

    /// One node begins, three join it, and voters come and go while everything fails that can.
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

    /// Three nodes, of which one is gone with its disk in the middle of everything; a fourth takes its place.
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

    /// Whoever leads: what becomes of a command is known, but where a snapshot took the place of its entry.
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

    /// A connection that is opened again at once costs nobody the lead, also if the leader has no other follower.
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
        // A lost question would cost the follower its leader.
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

    /// What is kept in memory only goes when the power goes, and only the last of it.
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
    void soleVoterNeverLosesRelocatedPayloads() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#soleVoterNeverLosesRelocatedPayloads",
                        5,
                        1,
                        RaftSimulationTest::manyPowerCuts,
                        PayloadWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.relocatedBytes).isPositive();
    }

    @Test
    void votersNeverLoseRelocatedPayloads() {
        SimChecker.Counts total =
                SimulationRunner.run(
                        "kernel RaftSimulationTest#votersNeverLoseRelocatedPayloads",
                        3,
                        3,
                        FaultMix::allFaults,
                        PayloadWorkload::new,
                        PlantedBug.NONE);
        assertThat(total.relocatedBytes).isPositive();
        assertThat(total.pieces).isPositive();
    }

    /// Members that join, or were away for long, have every body before they take over a snapshot.
    @Test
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
        long trace =
                KernelSimulation.run(7, 3, FaultMix.allFaults(), new LedgerWorkload(), PlantedBug.NONE)
                        .trace();
        for (int i = 0; i < 2; i++) {
            assertThat(inAnotherJvm("7")).isEqualTo(Long.toString(trace));
        }
        assertThat(inAnotherJvm("8")).isNotEqualTo(Long.toString(trace));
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
