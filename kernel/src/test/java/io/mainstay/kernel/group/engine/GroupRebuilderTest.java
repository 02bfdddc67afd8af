package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.mainstay.kernel.group.FaultInjector;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.QuietLog;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.Role;
import io.mainstay.kernel.group.SteppedNode;

import org.apache.kafka.raft.LeaderAndEpoch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/// Tests that a fenced group is rebuilt in the running process without affecting the other groups.
@ResourceLock(QuietLog.LOG)
class GroupRebuilderTest {

    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(1_100);

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private SteppedNode node;

    @BeforeEach
    void open() throws IOException {
        node = new SteppedNode();
        logged.start();
        ((Logger) LoggerFactory.getLogger("io.mainstay.kernel.group")).addAppender(logged);
    }

    @AfterEach
    void close() throws IOException {
        ((Logger) LoggerFactory.getLogger("io.mainstay.kernel.group")).detachAppender(logged);
        node.close();
    }

    private long logged(String part) {
        return logged.list.stream().filter(e -> e.getFormattedMessage().contains(part)).count();
    }

    private void apply(int group, int commands) {
        for (int i = 0; i < commands; i++) {
            CompletableFuture<ProposalOutcome> one = node.propose(group, i);
            node.settle();
            assertThat(one.join()).isInstanceOf(ProposalOutcome.Applied.class);
        }
    }

    @Test
    void machineThatThrowsOnceIsRebuiltWithAllAcknowledgedWrites() {
        apply(1, 10);
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.APPLY);
        CompletableFuture<ProposalOutcome> caught = node.propose(1, 77);
        node.settle();
        assertThat(caught.join()).isInstanceOf(ProposalOutcome.Unknown.class);
        assertThat(node.role(1)).isEqualTo(Role.FENCED);
        assertThat(node.propose(1, 1).join())
                .isInstanceOfSatisfying(
                        ProposalOutcome.Rejected.class,
                        refused -> assertThat(refused.message()).contains("group 1 is fenced"));
        assertThat(node.machines.get(1).publishedCount).isEqualTo(10);
        assertThat(node.groups.group(1).isPermanentlyFenced()).isFalse();
        apply(2, 3);

        node.advance(INITIAL_BACKOFF);
        assertThat(node.role(1)).isEqualTo(Role.LEADER);
        assertThat(node.groups.group(1).status().rebuilds()).isEqualTo(1);
        // The proposal with the unknown outcome was applied.
        assertThat(node.machines.get(1).publishedCount).isEqualTo(11);
        apply(1, 5);
        apply(2, 3);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(16);
    }

    @ParameterizedTest
    @EnumSource(
            value = FaultInjector.Part.class,
            names = {"APPEND", "APPENDED"})
    void anEngineThatThrowsOnceIsReplaced(FaultInjector.Part part) {
        apply(1, 10);
        node.logFaults.get(1).arm(part);
        CompletableFuture<ProposalOutcome> caught = node.propose(1, 77);
        node.settle();
        assertThat(caught.join()).isInstanceOf(ProposalOutcome.Unknown.class);
        apply(2, 3);
        node.advance(INITIAL_BACKOFF);
        assertThat(node.machines.get(1).publishedCount)
                .isEqualTo(part == FaultInjector.Part.APPEND ? 10 : 11);
        apply(1, 5);
    }

    @Test
    void rebuildFromASnapshotNeverPublishesAnOlderState() throws IOException {
        node.snapshotEvery(1_000);
        apply(1, 40);
        assertThat(node.groups.group(1).status().snapshotOffset()).isPositive();
        long before = node.machines.get(1).published;
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.APPLY);
        node.propose(1, 1);
        for (int i = 0; i < 100; i++) {
            node.clock.advance(Duration.ofMillis(20));
            node.iterate();
            assertThat(node.machines.get(1).published).isGreaterThanOrEqualTo(before);
            assertThat(node.machines.get(1).publishedCount).isGreaterThanOrEqualTo(40);
        }
        assertThat(node.machines.get(1).publishedCount).isEqualTo(41);
        assertThat(node.role(1)).isEqualTo(Role.LEADER);
    }

    @Test
    void leadershipIsLostAndRegainedAndLateListenersAreNotified() {
        List<String> events = new ArrayList<>();
        node.groups.group(1).addListener(listener(events));
        node.settle();
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.APPLY);
        node.propose(1, 1);
        node.settle();
        List<String> heardLater = new ArrayList<>();
        node.groups.group(1).addListener(listener(heardLater));
        node.advance(INITIAL_BACKOFF);
        assertThat(events).hasSize(3);
        String term = events.getFirst().substring("gained ".length());
        assertThat(events.get(1)).isEqualTo("lost " + term);
        assertThat(events.get(2)).startsWith("gained ").isNotEqualTo(events.getFirst());
        assertThat(heardLater).containsExactly(events.get(2));
    }

    private static RaftGroup.LeadershipListener listener(List<String> events) {
        return new RaftGroup.LeadershipListener() {
            @Override
            public void onLeadershipGained(int term) {
                events.add("gained " + term);
            }

            @Override
            public void onLeadershipLost(int term) {
                events.add("lost " + term);
            }
        };
    }

    @Test
    void immediateNewTermEndsThePreviousLeadership() {
        List<String> events = new ArrayList<>();
        node.groups.group(1).addListener(listener(events));
        node.settle();
        int term = node.groups.group(1).status().term();
        CompletableFuture<ProposalOutcome> pending = node.propose(1, 1);
        node.groups.scheduler.drive();
        node.groups.engine(1).handleLeaderChange(new LeaderAndEpoch(OptionalInt.of(1), term + 1));
        assertThat(pending.join()).isInstanceOf(ProposalOutcome.Unknown.class);
        node.settle();
        assertThat(events)
                .containsExactly("gained " + term, "lost " + term, "gained " + (term + 1));
    }

    @Test
    void everyPendingRequestCompletesOnce() {
        List<CompletableFuture<ProposalOutcome>> all = new ArrayList<>();
        List<String> reads = new ArrayList<>();
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.APPLY);
        for (int i = 0; i < 50; i++) {
            all.add(node.propose(1, i));
            node.groups.group(1).awaitReadable(() -> reads.add("ready"), no -> reads.add("no"));
            if (i % 10 == 0) {
                node.groups.scheduler.drive();
            }
        }
        CompletableFuture<List<Long>> digests = node.groups.digests(1);
        node.settle();
        assertThat(node.role(1)).isEqualTo(Role.FENCED);
        assertThat(all).allMatch(CompletableFuture::isDone);
        assertThat(reads).hasSize(50);
        assertThat(digests).isDone();
        CompletableFuture<List<Long>> whileFenced = node.groups.digests(1);
        node.settle();
        assertThat(whileFenced).isCompletedExceptionally();
        node.advance(INITIAL_BACKOFF);
        all.forEach(one -> assertThat(one.join()).isNotNull());
        assertThat(reads).hasSize(50);
        assertThat(node.groups.group(1).status().bytesUnderWay()).isZero();
        assertThat(node.groups.digests(1)).isNotCompletedExceptionally();
    }

    @Test
    void entryThatAlwaysFailsAbortsTheRebuild() {
        apply(1, 3);
        CompletableFuture<ProposalOutcome> poison = node.propose(1, Long.MIN_VALUE);
        node.settle();
        assertThat(poison.join()).isInstanceOf(ProposalOutcome.Unknown.class);
        long offset = node.groups.group(1).status().endOffset() - 1;
        node.advance(Duration.ofSeconds(10));
        assertThat(node.role(1)).isEqualTo(Role.FENCED);
        assertThat(node.groups.group(1).status().rebuilds()).isEqualTo(2);
        assertThat(logged("Raft group 1 stays fenced: applying the entry at offset " + offset))
                .isOne();
        assertThat(node.groups.group(1).isPermanentlyFenced()).isTrue();
        int lines = logged.list.size();
        node.advance(Duration.ofMinutes(3));
        assertThat(logged.list).hasSize(lines);
        assertThat(node.propose(1, 1).join()).isInstanceOf(ProposalOutcome.Rejected.class);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(3);
        apply(2, 3);
    }

    @Test
    void repeatedFailuresBackOff() {
        node.logFaults.get(1).arm(FaultInjector.Part.APPENDED);
        node.propose(1, 1);
        for (int i = 0; i < 12_000; i++) {
            node.logFaults.get(1).arm(FaultInjector.Part.APPENDED);
            node.clock.advance(Duration.ofMillis(50));
            node.iterate();
        }
        // Ten minutes: 1, 2, 4 ... 32 s, then once a minute.
        assertThat(logged("Raft group 1 will be rebuilt in")).isBetween(10L, 16L);
        assertThat(logged("will be rebuilt in 60000 ms")).isPositive();
        node.logFaults.get(1).disarm();
        node.advance(Duration.ofSeconds(61));
        apply(1, 3);
    }

    @Test
    void failedRebuildIsRetried() {
        apply(1, 3);
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.APPLY);
        node.propose(1, 1);
        node.settle();
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.RESTORE);
        node.advance(INITIAL_BACKOFF);
        assertThat(logged("Raft group 1 could not be rebuilt")).isOne();
        assertThat(node.role(1)).isEqualTo(Role.FENCED);
        node.advance(Duration.ofSeconds(3));
        assertThat(node.role(1)).isEqualTo(Role.LEADER);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(4);
    }

    @Test
    void aJournalThatFailedIsNotRebuilt() {
        apply(1, 3);
        node.disk.failNextSync();
        CompletableFuture<ProposalOutcome> caught = node.propose(1, 1);
        node.advance(Duration.ofMinutes(3));
        assertThat(caught.join()).isInstanceOf(ProposalOutcome.Unknown.class);
        assertThat(node.role(1)).isEqualTo(Role.FENCED);
        assertThat(logged("will be rebuilt in")).isZero();
        assertThat(node.propose(2, 1).join())
                .isInstanceOfSatisfying(
                        ProposalOutcome.Rejected.class,
                        refused ->
                                assertThat(refused.reason())
                                        .isEqualTo(ProposalOutcome.Reason.JOURNAL_FAILED));
        assertThat(node.machines.get(1).publishedCount).isEqualTo(3);
    }

    @Test
    void corruptJournalIsReportedAndNotServed() throws IOException {
        apply(1, 200);
        String first =
                node.disk.list("journal").stream()
                        .filter(n -> n.matches("[0-9]+.seg"))
                        .findFirst()
                        .orElseThrow();
        byte[] bytes = node.disk.content("journal/" + first);
        bytes[3_000] ^= 1;
        node.disk.replace("journal/" + first, bytes);
        node.machines.get(1).faultInjector.arm(FaultInjector.Part.APPLY);
        node.propose(1, 1);
        node.advance(Duration.ofMinutes(3));
        assertThat(node.role(1)).isEqualTo(Role.FENCED);
        assertThat(logged("mainstay journal verify")).isOne();
        assertThat(node.machines.get(1).publishedCount).isEqualTo(200);
        apply(2, 3);
    }
}
