package io.mainstay.kernel.group.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.SteppedNode;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Tests when a group whose log has grown little writes a snapshot.
class SnapshotSchedulerTest {

    /// The snapshot interval of [SteppedNode].
    private static final Duration INTERVAL = Duration.ofHours(1);

    private static final int GROUP = 1;

    private final SteppedNode node = new SteppedNode();

    SnapshotSchedulerTest() throws IOException {}

    /// Appends commands of 20 KB, waits, and returns whether a snapshot was taken.
    private boolean snapshotsAfter(int commands, int intervals) {
        long before = node.groups.group(GROUP).status().snapshotOffset();
        for (int i = 0; i < commands; i++) {
            CompletableFuture<ProposalOutcome> outcome = new CompletableFuture<>();
            node.groups
                    .group(GROUP)
                    .propose(SteppedNode.proposal(Durability.QUORUM_FSYNC, outcome, 1, 20_000));
            node.settle();
            assertThat(outcome.getNow(null)).isInstanceOf(ProposalOutcome.Applied.class);
        }
        node.clock.advance(INTERVAL.multipliedBy(intervals));
        node.advance(Duration.ofSeconds(1));
        return node.groups.group(GROUP).status().snapshotOffset() > before;
    }

    @Test
    void smallStateIsWrittenAfterEachInterval() {
        assertThat(snapshotsAfter(1, 1)).isTrue();
        assertThat(snapshotsAfter(1, 1)).isTrue();
    }

    @Test
    void largeStateWaitsForEnoughLogOrForLong() {
        node.machines.get(GROUP).snapshotPadding = 2_000_000;
        assertThat(snapshotsAfter(1, 1)).isTrue();

        assertThat(snapshotsAfter(1, 10)).as("after a small change").isFalse();
        assertThat(snapshotsAfter(25, 0)).as("after a log of a quarter of the state").isTrue();
        assertThat(snapshotsAfter(1, 120)).as("after 120 intervals").isTrue();
    }
}
