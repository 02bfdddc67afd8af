package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Groups 1 and 2 write in bulk, and share a shard with the small writes of group 3.
class GroupTickOrderTest {
    private static final int BULK_BYTES = 600_000;

    private final SteppedNode node =
            new SteppedNode(new SimDisk(256 << 20), new JournalConfig(4 << 20, 0), 5);
    private final RaftScheduler shard = node.groups.scheduler;
    private final List<CompletableFuture<ProposalOutcome>> bulk = new ArrayList<>();

    GroupTickOrderTest() throws IOException {
        proposeBulk(1);
        node.settle();
        bulk.clear();
        proposeBulk(10);
    }

    private void proposeBulk(int perGroup) {
        for (int i = 0; i < 2 * perGroup; i++) {
            bulk.add(new CompletableFuture<>());
            node.groups
                    .group(1 + i % 2)
                    .propose(
                            SteppedNode.proposal(
                                    Durability.QUORUM_FSYNC, bulk.getLast(), i, BULK_BYTES));
        }
    }

    @Test
    void smallWriteOvertakesQueuedBulkWrites() {
        long before = node.journal.end();
        var small = node.propose(3, 7);
        node.iterate();
        assertThat(small).isCompletedWithValueMatching(ProposalOutcome.Applied.class::isInstance);
        assertThat(node.journal.end() - before).isLessThan(BULK_BYTES);
    }

    @Test
    void constantSmallWritesDoNotStarveBulkWrites() {
        for (int i = 0; i < 20; i++) {
            var small = node.propose(3, i);
            node.iterate();
            assertThat(small).isDone();
        }
        assertThat(bulk).allMatch(each -> each.getNow(null) instanceof ProposalOutcome.Applied);
    }

    @Test
    void slowSyncThrottlesOnlyBulkWrites() {
        for (int i = 0; i < 20; i++) {
            shard.drive();
        }
        assertThat(shard.drive()).as("the wait of a driver that does not spin").isPositive();
        assertThat(node.journal.end() - node.journal.synced()).isBetween(4L << 20, 6L << 20);

        var small = node.propose(3, 7);
        node.iterate();
        assertThat(small).isDone();
        assertThat(bulk)
                .as("one apply round of each group")
                .filteredOn(CompletableFuture::isDone)
                .hasSize(4);
        node.advance(Duration.ofMillis(100));
        assertThat(bulk).allMatch(each -> each.getNow(null) instanceof ProposalOutcome.Applied);
    }
}
