package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.ProposalOutcome.Applied;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Tests the single-voter cells of `docs/concepts/durability.md`: when each level acknowledges, and which
/// failures the write then survives.
class DurabilityTest {

    private static final int SEEDS = Boolean.getBoolean("mainstay.long") ? 400 : 15;
    private static final int COMMANDS = 30;

    private final SteppedNode node;

    DurabilityTest() throws IOException {
        node = new SteppedNode();
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM_MEMORY", "LEADER_FSYNC"})
    void reservedLevelIsRejectedByName(Durability level) {
        assertThatThrownBy(() -> node.propose(1, level, 7)).hasMessageContaining(level.name());
    }

    @Test
    void leaderMemoryIsAppliedAndAcknowledgedBeforeAnySync() {
        CompletableFuture<ProposalOutcome> told = node.propose(1, Durability.LEADER_MEMORY, 7);
        node.groups.scheduler.drive();
        assertThat(told).isNotDone();
        node.groups.scheduler.applyIteration();
        assertThat(told).isCompletedWithValueMatching(Applied.class::isInstance);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(1);
        assertThat(node.journal.synced()).isLessThan(node.journal.end());
        node.settle();
        assertThat(node.machines.get(1).publishedCount).isEqualTo(1);
    }

    @Test
    void leaderMemoryDoesNotOvertakeEntriesThatAwaitASync() {
        CompletableFuture<ProposalOutcome> first = node.propose(1, Durability.LEADER_MEMORY, 1);
        CompletableFuture<ProposalOutcome> synced = node.propose(1, Durability.QUORUM_FSYNC, 2);
        CompletableFuture<ProposalOutcome> last = node.propose(1, Durability.LEADER_MEMORY, 3);
        CompletableFuture<ProposalOutcome> elsewhere = node.propose(2, Durability.LEADER_MEMORY, 4);
        for (int i = 0; i < 3; i++) {
            node.groups.scheduler.drive();
            node.groups.scheduler.applyIteration();
        }
        assertThat(first).isDone();
        assertThat(elsewhere).isDone();
        assertThat(synced).isNotDone();
        assertThat(last).isNotDone();
        node.groups.scheduler.syncJournal();
        node.groups.scheduler.applyIteration();
        assertThat(synced).isDone();
        assertThat(last).isDone();
    }

    /// The journal is synced after a delay even if no caller waits, so a power failure loses
    /// little.
    @Test
    void memoryOnlyEntriesAreSyncedAfterADelay() {
        node.settle();
        node.groups.scheduler.syncSignal.consumeSignal();
        node.propose(1, Durability.LEADER_MEMORY, 7);
        node.groups.scheduler.drive();
        node.groups.scheduler.applyIteration();
        assertThat(node.groups.scheduler.syncSignal.consumeSignal()).isFalse();
        node.clock.advance(Duration.ofMillis(100));
        node.groups.scheduler.drive();
        assertThat(node.groups.scheduler.syncSignal.consumeSignal()).isTrue();
        node.propose(1, Durability.QUORUM_FSYNC, 8);
        node.groups.scheduler.drive();
        assertThat(node.groups.scheduler.syncSignal.consumeSignal()).isTrue();
    }

    @Test
    void snapshotOfMemoryOnlyEntriesWaitsForTheirSync() throws IOException {
        node.snapshotEvery(1);
        node.settle();
        long before = node.groups.group(1).status().snapshotOffset();
        node.propose(1, Durability.LEADER_MEMORY, 7);
        for (int i = 0; i < 3; i++) {
            node.groups.scheduler.drive();
            node.groups.scheduler.applyIteration();
        }
        assertThat(node.machines.get(1).publishedCount).isEqualTo(1);
        assertThat(node.groups.group(1).status().snapshotOffset()).isEqualTo(before);
        node.groups.scheduler.syncJournal();
        node.groups.scheduler.drive();
        assertThat(node.groups.group(1).status().snapshotOffset()).isGreaterThan(before);
    }

    /// The data is in the page cache at the moment of the acknowledgement, not slightly later.
    @Test
    void crashDuringTheAcknowledgementLosesNothing() throws IOException {
        Durability level = Durability.LEADER_MEMORY;
        List<SimDisk> disks = new ArrayList<>();
        Proposal proposal = new Proposal(level, outcome -> disks.add(node.disk.copy()));
        proposal.add(MachineId.PROBE, 1, ByteBuffer.allocate(8));
        node.groups.group(1).propose(proposal);
        node.groups.scheduler.drive();
        node.groups.scheduler.applyIteration();
        SteppedNode next = new SteppedNode(disks.getFirst(), new JournalConfig(64 << 10, 0), 7);
        assertThat(next.machines.get(1).publishedCount).isEqualTo(1);
    }

    @Test
    void quorumFsyncIsAcknowledgedOnlyAfterApply() {
        CompletableFuture<ProposalOutcome> told = node.propose(1, Durability.QUORUM_FSYNC, 7);
        node.groups.scheduler.drive();
        node.groups.scheduler.applyIteration();
        assertThat(told).isNotDone();
        node.groups.scheduler.syncJournal();
        node.groups.scheduler.drive();
        assertThat(told).isNotDone();
        node.groups.scheduler.applyIteration();
        assertThat(told).isCompletedWithValueMatching(Applied.class::isInstance);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(1);
    }

    /// Proposes commands and runs only the iterations that the level needs for the acknowledgement.
    private void proposeUntilAcknowledged(Durability level) {
        for (int i = 0; i < COMMANDS; i++) {
            CompletableFuture<ProposalOutcome> told = node.propose(1, level, i);
            node.groups.scheduler.drive();
            if (level.requiresSyncBeforeApply()) {
                node.groups.scheduler.syncJournal();
                node.groups.scheduler.drive();
            }
            node.groups.scheduler.applyIteration();
            assertThat(told).isDone();
            assertThat(told.join()).isInstanceOf(Applied.class);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM_FSYNC", "LEADER_MEMORY"})
    void processCrashLosesNoAcknowledgedWrite(Durability level) throws IOException {
        proposeUntilAcknowledged(level);
        node.kill();
        assertThat(node.machines.get(1).publishedCount).isEqualTo(COMMANDS);
    }

    @Test
    void powerFailureLosesNoSyncedWrite() throws IOException {
        Durability level = Durability.QUORUM_FSYNC;
        for (int seed = 1; seed <= SEEDS; seed++) {
            long before = node.machines.get(1).publishedCount;
            proposeUntilAcknowledged(level);
            // Add a write that is not acknowledged.
            node.propose(1, level, 99);
            node.groups.scheduler.drive();
            node.powerCut(seed);
            assertThat(node.machines.get(1).publishedCount)
                    .describedAs("seed %d", seed)
                    .isBetween(before + COMMANDS, before + COMMANDS + 1);
        }
    }

    /// This also covers an operating system crash, which loses the page cache.
    @Test
    void powerFailureMayLoseOnlyTheLastMemoryWrites() throws IOException {
        Durability level = Durability.LEADER_MEMORY;
        boolean lost = false;
        for (int seed = 1; seed <= SEEDS; seed++) {
            long before = node.machines.get(1).publishedCount;
            long digestBefore = digest();
            proposeUntilAcknowledged(level);
            node.powerCut(seed);
            long kept = node.machines.get(1).publishedCount - before;
            lost |= kept < COMMANDS;
            // A prefix survives, in order and without gaps.
            long digest = digestBefore - before;
            for (int i = 0; i < kept; i++) {
                digest = digest * 31 + i;
            }
            assertThat(digest()).isEqualTo(digest + before + kept);
        }
        assertThat(lost).isTrue();
    }

    private long digest() {
        return node.machines.get(1).digest();
    }

    /// A sole voter has one disk: nothing is left, and the node does not reuse its old identity.
    @Test
    void lostDiskLosesEverythingAndChangesTheNodeIdentity() throws IOException {
        for (Durability level : List.of(Durability.QUORUM_FSYNC, Durability.LEADER_MEMORY)) {
            proposeUntilAcknowledged(level);
        }
        SteppedNode other =
                new SteppedNode(new SimDisk(64 << 20), new JournalConfig(64 << 10, 0), 6);
        assertThat(other.machines.get(1).publishedCount).isZero();
        assertThat(other.disk.content("identity")).isNotEqualTo(node.disk.content("identity"));
    }

    @Test
    void mixedLevelsAreAcknowledgedIndependently() {
        List<CompletableFuture<ProposalOutcome>> synced = new ArrayList<>();
        List<CompletableFuture<ProposalOutcome>> inMemory = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            synced.add(node.propose(1, Durability.QUORUM_FSYNC, i));
            inMemory.add(node.propose(2, Durability.LEADER_MEMORY, i));
        }
        node.groups.scheduler.drive();
        node.groups.scheduler.applyIteration();
        assertThat(inMemory).allMatch(CompletableFuture::isDone);
        assertThat(synced).noneMatch(CompletableFuture::isDone);
        assertThat(node.groups.group(1).status().bytesUnderWay()).isPositive();
        node.settle();
        assertThat(synced).allMatch(CompletableFuture::isDone);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(10);
        assertThat(node.groups.group(1).status().bytesUnderWay()).isZero();
    }

    @Test
    void backpressureAlsoAppliesToWeakLevels() {
        ProposalOutcome rejected = null;
        // Nothing is applied meanwhile, and at most 16 MiB may be pending.
        for (int i = 0; i < 400 && rejected == null; i++) {
            CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
            node.groups
                    .group(1)
                    .propose(SteppedNode.proposal(Durability.LEADER_MEMORY, told, i, 60_000));
            node.groups.scheduler.drive();
            if (told.getNow(null) instanceof ProposalOutcome.Rejected full) {
                rejected = full;
            }
        }
        assertThat(rejected)
                .isInstanceOfSatisfying(
                        ProposalOutcome.Rejected.class,
                        full ->
                                assertThat(full.reason())
                                        .isEqualTo(ProposalOutcome.Reason.OVERLOADED));
        CompletableFuture<ProposalOutcome> freed = new CompletableFuture<>();
        node.groups
                .group(1)
                .proposeFreeing(SteppedNode.proposal(Durability.QUORUM_FSYNC, freed, 400, 60_000));
        node.settle();
        assertThat(freed.join()).isInstanceOf(Applied.class);
        assertThat(node.groups.group(1).status().bytesUnderWay()).isZero();
    }

    @Test
    void fencingCompletesNoProposalTwice() {
        CompletableFuture<ProposalOutcome> inMemory = node.propose(1, Durability.LEADER_MEMORY, 1);
        CompletableFuture<ProposalOutcome> synced = node.propose(1, Durability.QUORUM_FSYNC, 2);
        node.groups.scheduler.drive();
        node.groups.scheduler.drive();
        node.groups.scheduler.applyIteration();
        assertThat(inMemory).isDone();
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.APPLY);
        node.groups.scheduler.syncJournal();
        node.groups.scheduler.applyIteration();
        node.settle();
        assertThat(inMemory.join()).isInstanceOf(Applied.class);
        assertThat(synced.join()).isInstanceOfAny(Applied.class, ProposalOutcome.Unknown.class);
        assertThat(node.groups.group(1).status().bytesUnderWay()).isZero();
    }
}
