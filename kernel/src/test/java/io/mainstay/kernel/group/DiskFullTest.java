package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.ProposalOutcome.Applied;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.group.ProposalOutcome.Rejected;
import io.mainstay.kernel.group.RaftGroup.Role;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Tests a full disk: writes that use space are rejected, writes that free space and reads succeed,
/// and the node recovers when there is space again.
class DiskFullTest {

    private static final int MIB = 1 << 20;

    private final SimDisk disk = new SimDisk(32 * MIB);
    private SteppedNode node;

    @BeforeEach
    void open() throws IOException {
        node = new SteppedNode(disk, new JournalConfig(64 << 10, 4 * MIB), 1);
        for (int i = 0; i < 20; i++) {
            node.propose(1, i);
        }
        node.settle();
        assertThat(node.machines.get(1).publishedCount).isEqualTo(20);
    }

    private ProposalOutcome propose(long value) {
        CompletableFuture<ProposalOutcome> told = node.propose(1, value);
        node.settle();
        return told.join();
    }

    private ProposalOutcome proposeFreeing(long value) {
        CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
        node.groups
                .group(1)
                .proposeFreeing(SteppedNode.proposal(Durability.QUORUM_FSYNC, told, value, 500));
        node.settle();
        return told.join();
    }

    private void fill() {
        // Leave a little slack for rounding. The journal checks the free space on a write, every 50
        // ms.
        disk.setUsedByOthers(disk.usableBytes() - 1_000);
        node.clock.advance(Duration.ofMillis(50));
        node.propose(1, 99);
        node.settle();
    }

    private boolean readIsServed() {
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        node.groups
                .group(1)
                .awaitReadable(() -> served.complete(true), no -> served.complete(false));
        node.settle();
        return served.join();
    }

    @Test
    void onlyFreeingWritesAreAcceptedUntilThereIsSpace() {
        fill();
        assertThat(propose(1))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        refused -> {
                            assertThat(refused.reason()).isEqualTo(Reason.DISK_FULL);
                            assertThat(refused.message()).contains("disk.watermark-bytes");
                        });
        assertThat(readIsServed()).isTrue();
        long shown = node.machines.get(1).publishedCount;
        for (int i = 0; i < 30; i++) {
            assertThat(proposeFreeing(i)).isInstanceOf(Applied.class);
        }
        assertThat(node.machines.get(1).publishedCount).isEqualTo(shown + 30);
        disk.setUsedByOthers(0);
        assertThat(propose(1)).isInstanceOf(Applied.class);
        assertThat(node.role(1)).isEqualTo(Role.LEADER);
    }

    @Test
    void snapshotThatDoesNotFitIsRetried() throws IOException {
        node.snapshotEvery(2_000);
        disk.setUsedByOthers(disk.usableBytes());
        long before = node.groups.group(1).status().snapshotOffset();
        for (int i = 0; i < 30; i++) {
            assertThat(proposeFreeing(i)).isInstanceOf(Applied.class);
        }
        assertThat(node.groups.group(1).status().snapshotOffset()).isEqualTo(before);
        assertThat(node.role(1)).isEqualTo(Role.LEADER);
        assertThat(node.groups.group(1).status().rebuilds()).isZero();
        disk.setUsedByOthers(0);
        node.advance(Duration.ofSeconds(31));
        assertThat(propose(1)).isInstanceOf(Applied.class);
        assertThat(node.groups.group(1).status().snapshotOffset()).isGreaterThan(before);
    }

    @Test
    void nodeRecoversFromAnExhaustedReserve() throws IOException {
        fill();
        for (int i = 0; i < 1_000 && node.role(1) == Role.LEADER; i++) {
            ProposalOutcome outcome = proposeFreeing(i);
            assertThat(outcome).isNotNull();
        }
        node.advance(Duration.ofSeconds(5));
        assertThat(node.journal.hasFailed()).isFalse();
        long count = node.machines.get(1).publishedCount;
        disk.setUsedByOthers(0);
        node.advance(Duration.ofSeconds(61));
        assertThat(node.role(1)).isEqualTo(Role.LEADER);
        assertThat(propose(1)).isInstanceOf(Applied.class);
        assertThat(node.machines.get(1).publishedCount).isGreaterThan(count);
        node.kill();
        assertThat(node.machines.get(1).publishedCount).isGreaterThan(count);
    }

    @Test
    void failedSyncStopsWritesButNotViewReads() throws IOException {
        disk.failNextSync();
        assertThat(propose(7)).isInstanceOf(ProposalOutcome.Unknown.class);
        assertThat(propose(8))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        refused -> {
                            assertThat(refused.reason()).isEqualTo(Reason.JOURNAL_FAILED);
                            assertThat(refused.message()).contains("until the node is restarted");
                        });
        assertThat(proposeFreeing(9)).isInstanceOf(Rejected.class);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(20);
        node.advance(Duration.ofMinutes(5));
        assertThat(propose(8)).isInstanceOf(Rejected.class);
        node.kill();
        assertThat(node.machines.get(1).publishedCount).isBetween(20L, 21L);
        assertThat(propose(8)).isInstanceOf(Applied.class);
    }
}
