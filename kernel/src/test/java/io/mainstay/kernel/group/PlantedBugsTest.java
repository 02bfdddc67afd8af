package io.mainstay.kernel.group;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Map;
import java.util.function.Supplier;

/// Proves that the simulation detects each planted bug within its seed budget, under faults that
/// target it. A long run also checks that the same seeds and faults pass without the bug.
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(value = QuietLog.LOG, mode = ResourceAccessMode.READ)
@LongTest
class PlantedBugsTest {

    private static final boolean LONG = Boolean.getBoolean("mainstay.long");

    /// Seeds that are known to find a rare bug. The search starts there and wraps around, so an
    /// outdated entry only costs time.
    private static final Map<Bug, Integer> FIRST_SEEDS =
            Map.of(
                    Bug.FETCH_REQUESTS_NOT_HELD,
                    4,
                    Bug.UNSYNCED_HIGH_WATERMARK_SENT,
                    54,
                    Bug.BATCHES_BEFORE_THEIR_TERM_IS_SYNCED,
                    105,
                    Bug.UNSYNCED_APPLIED_BY_EVERY_LEADER,
                    6,
                    Bug.VOTES_NOT_HELD,
                    14,
                    Bug.FORWARDED_ACCEPTED_IN_ANY_TERM,
                    28);

    private static FaultMix slowDisks() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.chaosMs = 5_000;
                    mix.stallMs = 250;
                    mix.maxStallMs = 150;
                    mix.syncMs = 12;
                    mix.powerMs = 700;
                    mix.blackoutMs = 900;
                    mix.partitionMs = 600;
                });
    }

    private static FaultMix memory() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.chaosMs = 5_000;
                    mix.memoryShare = 0.6;
                    mix.stallMs = 250;
                    mix.maxStallMs = 150;
                    mix.syncMs = 12;
                    mix.powerMs = 400;
                    mix.killMs = 0;
                    mix.snapshotBytes = 1_000;
                });
    }

    /// All nodes lose power while only one follower has synced an entry: the leader's disk stalls,
    /// and the other follower is partitioned or stalls too.
    private static FaultMix memoryOfSlowDisks() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.chaosMs = 15_000;
                    mix.opMs = 30;
                    mix.submitShare = 0;
                    mix.memoryShare = 1;
                    mix.stallMs = 200;
                    mix.maxStallMs = 400;
                    mix.blackoutMs = 800;
                    mix.partitionMs = 400;
                    mix.powerMs = 0;
                    mix.killMs = 0;
                    mix.throwMs = 0;
                    mix.resignMs = 0;
                    mix.disconnectMs = 0;
                    mix.snapshotBytes = 200_000;
                });
    }

    private static FaultMix votes() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.chaosMs = 6_000;
                    mix.powerCutAfterVoteShare = 0.25;
                    mix.resignMs = 250;
                    mix.powerMs = 3_000;
                    mix.blackoutMs = 0;
                    mix.stallMs = 0;
                    mix.syncMs = 3;
                });
    }

    /// Like [#votes], but votes take long to reach the disk.
    private static FaultMix votesOnSlowDisks() {
        FaultMix mix = votes();
        mix.syncMs = 10;
        return mix;
    }

    private static FaultMix restarts() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.chaosMs = 5_000;
                    mix.killMs = 500;
                });
    }

    /// Isolated leaders with unreplicated entries, and few snapshots that would replace those.
    private static FaultMix divergentLogs() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.chaosMs = 5_000;
                    mix.killMs = 500;
                    mix.partitionMs = 250;
                    mix.snapshotBytes = 200_000;
                });
    }

    private static FaultMix readsDuringPartitions() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.partitionMs = 300;
                    mix.readShare = 0.6;
                });
    }

    /// Nodes that forward proposals during leader changes, and seldom need a snapshot.
    private static FaultMix forwarding() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.chaosMs = 5_000;
                    mix.submitShare = 0.9;
                    mix.resignMs = 300;
                    mix.partitionMs = 400;
                    mix.snapshotBytes = 500_000;
                });
    }

    /// One node bootstraps the cluster, and the others join it.
    private static FaultMix joining() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.bootstrapNodes = 1;
                    mix.votersMs = 150;
                });
    }

    enum Bug {
        FETCH_REQUESTS_NOT_HELD(30, PlantedBugsTest::slowDisks, PlantedBugs::fetchRequestsNotHeld),
        UNSYNCED_HIGH_WATERMARK_SENT(
                100, PlantedBugsTest::slowDisks, PlantedBugs::unsyncedHighWatermarkSent),
        BATCHES_BEFORE_THEIR_TERM_IS_SYNCED(
                200, PlantedBugsTest::votes, PlantedBugs::batchesBeforeTheirTermIsSynced),
        OUTCOMES_NOT_HELD(20, 1, PlantedBugsTest::slowDisks, PlantedBugs::outcomesNotHeld),
        SNAPSHOTS_NOT_HELD(
                60,
                1,
                PlantedBugsTest::memory,
                PlantedBugs::snapshotsNotHeld,
                PayloadWorkload::new),
        SNAPSHOTS_INSTALLED_WITHOUT_PAYLOADS(
                10,
                3,
                FaultMix::allFaults,
                PlantedBugs::snapshotsInstalledWithoutPayloads,
                PayloadWorkload::new),
        UNSYNCED_APPLIED_BY_EVERY_LEADER(
                100, PlantedBugsTest::memoryOfSlowDisks, PlantedBugs::unsyncedAppliedByEveryLeader),
        VOTES_NOT_HELD(40, PlantedBugsTest::votesOnSlowDisks, PlantedBugs::votesNotHeld),
        READS_NOT_CONFIRMED(
                60, PlantedBugsTest::readsDuringPartitions, PlantedBugs::readsNotConfirmed),
        ELECTION_STATE_NOT_WRITTEN(
                60, PlantedBugsTest::votes, PlantedBugs::electionStateNotWritten),
        ELECTION_STATE_SOMETIMES_LOST(
                100, PlantedBugsTest::votes, PlantedBugs::electionStateSometimesLost),
        VOTE_FORGOTTEN_AT_START(100, PlantedBugsTest::votes, PlantedBugs::voteForgottenAtStart),
        TRUNCATION_FORGOTTEN(60, PlantedBugsTest::divergentLogs, PlantedBugs::truncationForgotten),
        TRUNCATION_NOT_WRITTEN(
                60, PlantedBugsTest::divergentLogs, PlantedBugs::truncationNotWritten),
        PREFIX_DELETED_BEYOND_SNAPSHOT(
                10, PlantedBugsTest::restarts, PlantedBugs::prefixDeletedBeyondSnapshot),
        FORWARDED_ACCEPTED_IN_ANY_TERM(
                100, PlantedBugsTest::forwarding, PlantedBugs::forwardedAcceptedInAnyTerm),
        FORWARDED_ACCEPTED_TWICE(
                10, PlantedBugsTest::forwarding, PlantedBugs::forwardedAcceptedTwice),
        RESENT_TOO_EARLY(10, PlantedBugsTest::forwarding, PlantedBugs::resentTooEarly),
        JOINER_BOOTSTRAPS_ITS_OWN_CLUSTER(
                10, PlantedBugsTest::joining, PlantedBugs::joinerBootstrapsItsOwnCluster),
        ACKNOWLEDGED_BEFORE_THE_MAJORITY(
                10, FaultMix::allFaults, PlantedBugs::acknowledgedBeforeTheMajority),
        TIMESTAMPS_FROM_THE_WALL_CLOCK(
                10, FaultMix::allFaults, PlantedBugs::timestampsFromTheWallClock),
        CLOCK_READ_IN_APPLY(5, FaultMix::allFaults, PlantedBugs::clockReadInApply),
        SNAPSHOT_WITHOUT_ITS_LAST_ENTRY(
                10, PlantedBugsTest::restarts, PlantedBugs::snapshotWithoutItsLastEntry),
        APPLIED_TWICE_AFTER_RESTART(
                10, PlantedBugsTest::restarts, PlantedBugs::appliedTwiceAfterRestart),
        DISK_THAT_LIES(20, FaultMix::allFaults, PlantedBugs::diskThatLies),
        SEGMENT_DIRECTORY_NOT_SYNCED(
                10,
                1,
                FaultMix::allFaults,
                PlantedBugs::segmentDirectoryNotSynced,
                PayloadWorkload::new);

        final int seeds;
        final int nodes;
        final Supplier<FaultMix> mix;
        final Supplier<PlantedBug> plant;
        final Supplier<SimWorkload> workload;

        Bug(int seeds, Supplier<FaultMix> mix, Supplier<PlantedBug> plant) {
            this(seeds, 3, mix, plant);
        }

        Bug(int seeds, int nodes, Supplier<FaultMix> mix, Supplier<PlantedBug> plant) {
            this(seeds, nodes, mix, plant, LedgerWorkload::new);
        }

        Bug(
                int seeds,
                int nodes,
                Supplier<FaultMix> mix,
                Supplier<PlantedBug> plant,
                Supplier<SimWorkload> workload) {
            this.workload = workload;
            this.seeds = seeds;
            this.nodes = nodes;
            this.mix = mix;
            this.plant = plant;
        }
    }

    @ParameterizedTest
    @EnumSource
    void isDetected(Bug bug) {
        // The property selects a single bug.
        assumeTrue(bug.name().matches(System.getProperty("mainstay.bug", ".*")));
        int first = LONG ? 1 : FIRST_SEEDS.getOrDefault(bug, 1);
        for (int tried = 0; tried < bug.seeds; tried++) {
            int seed = 1 + (first - 1 + tried) % bug.seeds;
            try {
                KernelSimulation.run(
                        seed, bug.nodes, bug.mix.get(), bug.workload.get(), bug.plant.get());
            } catch (SimulationFailure found) {
                System.out.printf(
                        "%s: seed %d: %s%n",
                        bug, seed, found.getMessage().lines().findFirst().orElse(""));
                if (LONG) {
                    assertPassesWithout(bug, seed);
                }
                return;
            }
        }
        throw new AssertionError(bug + " was not found within " + bug.seeds + " seeds");
    }

    private static void assertPassesWithout(Bug bug, int failedSeed) {
        for (int seed = 1; seed <= failedSeed; seed++) {
            KernelSimulation.run(
                    seed, bug.nodes, bug.mix.get(), bug.workload.get(), PlantedBug.NONE);
        }
    }
}
