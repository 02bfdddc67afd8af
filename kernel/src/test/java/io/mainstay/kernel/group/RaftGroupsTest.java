package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Tests a sole voter on a real disk: acknowledged writes survive every kind of restart.
class RaftGroupsTest {

    private static final JournalConfig JOURNAL = new JournalConfig(1 << 20, 0);

    @TempDir Path directory;

    private SegmentedJournal journal;
    private RaftGroups groups;
    private final List<ProbeMachine> machines = new ArrayList<>();
    private final Set<String> snapshotThreads = ConcurrentHashMap.newKeySet();
    private long snapshotLogBytes = Long.MAX_VALUE;
    private boolean supportsFrozenState;

    @BeforeEach
    void open() throws Exception {
        Platform platform = RealPlatform.at(directory);
        machines.clear();
        journal = SegmentedJournal.open(JOURNAL, platform);
        RaftGroupsConfig config =
                new RaftGroupsConfig(1, 3, snapshotLogBytes, Duration.ofHours(1), 16L << 20);
        groups =
                RaftGroups.open(
                        config,
                        platform,
                        journal,
                        id -> {
                            ProbeMachine machine = new ProbeMachine();
                            machines.add(machine);
                            return List.of(
                                    supportsFrozenState ? new FreezingMachine(machine) : machine);
                        });
        groups.start();
        assertThat(groups.awaitReady(Duration.ofSeconds(60))).isTrue();
    }

    @AfterEach
    void close() throws Exception {
        groups.close();
        journal.close();
    }

    private CompletableFuture<ProposalOutcome> propose(int group, long... values) {
        CompletableFuture<ProposalOutcome> outcome = new CompletableFuture<>();
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, outcome::complete);
        for (long value : values) {
            proposal.add(MachineId.PROBE, 1, ByteBuffer.allocate(8).putLong(value).flip());
        }
        groups.group(group).propose(proposal);
        return outcome;
    }

    private static ProposalOutcome get(CompletableFuture<ProposalOutcome> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private List<Long> digests(int group) throws Exception {
        return groups.digests(group).get(60, TimeUnit.SECONDS);
    }

    @Test
    void proposalGetsOneReplyPerCommandAndIsVisibleInTheView() throws Exception {
        ProposalOutcome outcome = get(propose(1, 7, 8, 9));
        assertThat(outcome).isInstanceOf(ProposalOutcome.Applied.class);
        assertThat(((ProposalOutcome.Applied) outcome).replies()).containsExactly(1L, 2L, 3L);
        assertThat(machines.get(1).publishedCount).isEqualTo(3);
        assertThat(groups.group(1).status().role()).isEqualTo(RaftGroup.Role.LEADER);
    }

    @Test
    void acknowledgedCommandsSurviveARestart() throws Exception {
        List<CompletableFuture<ProposalOutcome>> all = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            all.add(propose(i % 4, i));
        }
        for (CompletableFuture<ProposalOutcome> one : all) {
            assertThat(get(one)).isInstanceOf(ProposalOutcome.Applied.class);
        }
        List<Long> before = digests(2);
        for (int restart = 0; restart < 3; restart++) {
            close();
            open();
            assertThat(digests(2)).isEqualTo(before);
            assertThat(machines.get(2).publishedCount).isEqualTo(1_250);
        }
    }

    @Test
    void aSnapshotReplacesTheLogBelowIt() throws Exception {
        close();
        snapshotLogBytes = 20_000;
        open();
        for (int i = 0; i < 20_000; i++) {
            CompletableFuture<ProposalOutcome> one = propose(1, i);
            if (i % 200 == 0) {
                get(one);
            }
        }
        get(propose(1, -1));
        org.awaitility.Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> groups.group(1).status().logStartOffset() > 0);
        List<Long> before = digests(1);
        long count = machines.get(1).publishedCount;
        close();
        open();
        assertThat(digests(1)).isEqualTo(before);
        assertThat(machines.get(1).publishedCount).isEqualTo(count);
        assertThat(get(propose(1, 1))).isInstanceOf(ProposalOutcome.Applied.class);
        assertThat(groups.group(1).status().snapshotOffset()).isPositive();
    }

    private final class FreezingMachine extends ForwardingMachine<Long, Long> {
        FreezingMachine(ProbeMachine machine) {
            super(machine);
        }

        @Override
        public FrozenState frozenState() {
            List<ByteBuffer> state = new ArrayList<>();
            snapshot(state::add);
            return sink -> {
                snapshotThreads.add(Thread.currentThread().getName());
                state.forEach(bytes -> sink.write(bytes.duplicate()));
            };
        }
    }

    @Test
    void firstPossiblyLargeStateIsWrittenInTheBackground() throws Exception {
        close();
        snapshotLogBytes = 20_000;
        supportsFrozenState = true;
        open();
        for (int i = 0; i < 20_000 && snapshotThreads.isEmpty(); i++) {
            get(propose(1, i));
        }
        assertThat(snapshotThreads).allMatch(name -> name.startsWith("mainstay-snapshot-"));
        assertThat(snapshotThreads).isNotEmpty();
    }

    @Test
    void fencingOneGroupDoesNotAffectTheOthers() throws Exception {
        assertThat(get(propose(2, Long.MIN_VALUE))).isInstanceOf(ProposalOutcome.Unknown.class);
        assertThat(groups.group(2).status().role()).isNotEqualTo(RaftGroup.Role.LEADER);
        assertThat(get(propose(2, 1))).isInstanceOf(ProposalOutcome.Rejected.class);
        assertThat(get(propose(1, 1))).isInstanceOf(ProposalOutcome.Applied.class);
        assertThat(get(propose(3, 1))).isInstanceOf(ProposalOutcome.Applied.class);
    }

    @Test
    void inlineWorkersAndOtherThreadsProposeConcurrently() throws Exception {
        List<CompletableFuture<ProposalOutcome>> last = new ArrayList<>();
        List<ExecutorService> loops = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            ExecutorService loop = Executors.newSingleThreadExecutor();
            loops.add(loop);
            CompletableFuture<ProposalOutcome> done = new CompletableFuture<>();
            last.add(done);
            int group = i % 2;
            loop.execute(
                    () -> {
                        groups.group(group).enableInlineCommit(loop);
                        proposeOneByOne(loop, group, 1_000, done);
                    });
        }
        for (int i = 0; i < 1_000; i++) {
            assertThat(get(propose(i % 2, i))).isInstanceOf(ProposalOutcome.Applied.class);
        }
        for (CompletableFuture<ProposalOutcome> one : last) {
            assertThat(get(one)).isInstanceOf(ProposalOutcome.Applied.class);
        }
        loops.forEach(ExecutorService::shutdown);
        assertThat(machines.get(0).publishedCount).isEqualTo(2_500);
        assertThat(machines.get(1).publishedCount).isEqualTo(1_500);
    }

    /// Proposes each command after the previous one has completed.
    private void proposeOneByOne(
            ExecutorService loop, int group, int left, CompletableFuture<ProposalOutcome> done) {
        propose(group, left)
                .thenAcceptAsync(
                        outcome -> {
                            if (left == 1 || !(outcome instanceof ProposalOutcome.Applied)) {
                                done.complete(outcome);
                            } else {
                                proposeOneByOne(loop, group, left - 1, done);
                            }
                        },
                        loop);
    }

    @Test
    void readWaitsForEarlierAcknowledgedWrites() throws Exception {
        get(propose(1, 1));
        CompletableFuture<Long> seen = new CompletableFuture<>();
        groups.group(1)
                .awaitReadable(
                        () -> seen.complete(machines.get(1).publishedCount),
                        failed -> seen.completeExceptionally(new AssertionError(failed)));
        assertThat(seen.get(60, TimeUnit.SECONDS)).isEqualTo(1);
    }
}
