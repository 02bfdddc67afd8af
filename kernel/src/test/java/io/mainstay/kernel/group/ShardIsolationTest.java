package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.ShardLayout;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Runs a node with real threads: the control shard and three data shards.
class ShardIsolationTest {
    private final CompletableFuture<Void> unblock = new CompletableFuture<>();
    @TempDir Path directory;
    private SegmentedJournal journal;
    private RaftGroups groups;

    @BeforeEach
    void start() throws Exception {
        Platform platform = RealPlatform.at(directory);
        journal = SegmentedJournal.open(new JournalConfig(4 << 20, 0), platform);
        GroupWiring wiring =
                new GroupWiring(PeerLink.NONE) {
                    @Override
                    public ShardLayout shards() {
                        return new ShardLayout(3);
                    }
                };
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 3, 1, false, 1 << 20, Duration.ofHours(1), 16 << 20),
                        platform,
                        journal,
                        _ -> List.of(new ProbeMachine()),
                        wiring);
        groups.start();
        assertThat(groups.awaitReady(Duration.ofMinutes(1))).isTrue();
    }

    @AfterEach
    void stop() throws IOException {
        unblock.complete(null);
        groups.close();
        journal.close();
    }

    private CompletableFuture<ProposalOutcome> write(int group, long value) {
        CompletableFuture<ProposalOutcome> outcome = new CompletableFuture<>();
        groups.group(group)
                .propose(
                        SteppedNode.proposal(
                                value % 3 == 0 ? Durability.LEADER_MEMORY : Durability.QUORUM_FSYNC,
                                outcome,
                                value,
                                5_000));
        return outcome;
    }

    private static void awaitApplied(CompletableFuture<ProposalOutcome> write) {
        assertThat(write)
                .succeedsWithin(Duration.ofMinutes(1))
                .isInstanceOf(ProposalOutcome.Applied.class);
    }

    private Runnable blocking(CompletableFuture<Void> started) {
        return () -> {
            started.complete(null);
            unblock.join();
        };
    }

    @Test
    void blockedDriverAndApplyThreadDelayNoOtherShard() throws Exception {
        CompletableFuture<Void> driver = new CompletableFuture<>();
        CompletableFuture<Void> applier = new CompletableFuture<>();
        groups.runOnDriver(1, blocking(driver));
        groups.group(2).execute(blocking(applier), () -> {});
        CompletableFuture.allOf(driver, applier).get(1, TimeUnit.MINUTES);
        var blocked = List.of(write(1, 1), write(2, 1));

        List.of(GroupKind.META.id(1), GroupKind.SERVICES.id(1), 3)
                .forEach(group -> awaitApplied(write(group, 1)));
        assertThat(blocked).noneMatch(CompletableFuture::isDone);
        unblock.complete(null);
        blocked.forEach(ShardIsolationTest::awaitApplied);
    }

    @Test
    void stateOfAnotherShardIsUsableOnlyWhileItIsPaused() throws Exception {
        RaftGroup data = groups.group(1);
        Runnable onMeta =
                () -> {
                    assertThatThrownBy(data::checkApplyThread)
                            .isInstanceOf(Check.InvariantViolation.class);
                    assertThatThrownBy(groups.engine(1)::membership)
                            .isInstanceOf(Check.InvariantViolation.class);
                    data.runWithApplyPaused(data::checkApplyThread);
                };
        CompletableFuture.runAsync(onMeta, task -> groups.meta().execute(task, () -> {}))
                .get(1, TimeUnit.MINUTES);
    }

    @Test
    void concurrentAppendsOfAllShardsSurviveARestart() throws Exception {
        for (long value = 0; value < 600; value++) {
            long next = value;
            groups.hosted().stream()
                    .map(group -> write(group.id(), next))
                    .toList()
                    .forEach(ShardIsolationTest::awaitApplied);
        }
        List<Long> digest = groups.digests(0).get(1, TimeUnit.MINUTES);
        stop();
        start();
        for (RaftGroup group : groups.hosted()) {
            assertThat(groups.digests(group.id()).get(1, TimeUnit.MINUTES)).isEqualTo(digest);
        }
    }
}
