package io.mainstay.kernel.group.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Tests when commands linger for a group commit, in virtual time.
class CommitLingerTest {

    private static final Duration MAX_DELAY = RaftGroups.DEFAULT_COMMIT_DELAY;

    /// Time between the commands of two clients.
    private static final Duration INTERVAL = Duration.ofNanos(20_000);

    private final SteppedNode node =
            new SteppedNode(new SimDisk(64 << 20), new JournalConfig(1 << 20, 0), 1);
    private final List<CommandBatcher<Object>> batchers =
            List.of(batcher(1), batcher(2), batcher(3));
    private final List<Object> replies = new ArrayList<>();
    private int sent;

    CommitLingerTest() throws IOException {}

    private CommandBatcher<Object> batcher(int group) {
        return new CommandBatcher<>(
                node.groups.group(group),
                MachineId.PROBE,
                8 << 20,
                new CommandBatcher.FailureReplyFactory<>() {
                    @Override
                    public Object rejected(ProposalOutcome.Rejected refused) {
                        return refused;
                    }

                    @Override
                    public Object unknown(String message) {
                        return message;
                    }
                });
    }

    private void send(int bytes) {
        batchers.get(sent++ % batchers.size())
                .submit(1, ByteBuffer.allocate(bytes), false, replies::add);
    }

    private int open() {
        return sent - replies.size();
    }

    /// Runs closed-loop clients that send one after the other. The node runs an iteration after
    /// every fourth command.
    ///
    /// @return commands per sync
    private double load(int clients, int commands) {
        long syncs = node.journal.stats().syncs();
        int end = sent + commands;
        while (sent < end) {
            for (int i = 0; i < 4 && open() < clients && sent < end; i++) {
                send(8);
                node.clock.advance(INTERVAL);
            }
            node.iterate();
        }
        double each = (double) commands / (node.journal.stats().syncs() - syncs);
        node.clock.advance(open() > 0 ? MAX_DELAY : Duration.ZERO);
        node.iterate();
        assertThat(open()).isZero();
        return each;
    }

    /// Sends repeated bursts of twenty commands, which raises the target to seventeen.
    private void trainWithBursts() {
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 20; i++) {
                send(8);
            }
            node.iterate();
        }
        assertThat(open()).isZero();
    }

    /// Whether a single command lingers.
    private boolean lingers() {
        send(8);
        node.iterate();
        boolean waits = open() > 0;
        node.clock.advance(waits ? MAX_DELAY : INTERVAL);
        node.iterate();
        assertThat(open()).as("after the longest delay").isZero();
        return waits;
    }

    @Test
    void oneOrTwoClientsNeverLinger() {
        for (int round = 0; round < 200; round++) {
            send(8);
            if (round > 50) {
                send(8);
            }
            node.iterate();
            assertThat(open()).isZero();
        }
    }

    @Test
    void singleBurstCausesNoLinger() {
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 50; i++) {
                send(8);
            }
            node.iterate();
            assertThat(lingers()).isFalse();
        }
    }

    @Test
    void clientsOfAllRaftGroupsShareTheirSyncs() {
        trainWithBursts();
        assertThat(load(20, 1_600)).isBetween(15.0, 20.0);
    }

    @Test
    void withoutADelayEachIterationSyncs() {
        node.groups.setCommitDelay(Duration.ZERO);
        trainWithBursts();
        assertThat(load(20, 1_600)).isEqualTo(4);
    }

    @Test
    void theDriverIsDueWhenTheDelayIsOver() {
        trainWithBursts();
        send(8);
        node.clock.advance(MAX_DELAY.dividedBy(4));
        assertThat(node.groups.scheduler.drive()).isEqualTo(MAX_DELAY.toNanos() * 3 / 4);
    }

    @Test
    void lastRemainingClientSoonStopsLingering() {
        trainWithBursts();
        int waited = 0;
        for (int i = 0; i < 20; i++) {
            waited += lingers() ? 1 : 0;
        }
        assertThat(waited).isBetween(1, 5);
    }

    /// Whether that many commands are committed without lingering.
    private boolean reachTarget(int commands) {
        for (int i = 0; i < commands; i++) {
            send(8);
        }
        node.iterate();
        boolean gone = open() == 0;
        node.clock.advance(gone ? INTERVAL : MAX_DELAY);
        node.iterate();
        return gone;
    }

    @Test
    void singleTimeoutKeepsTheTarget() {
        trainWithBursts();
        assertThat(reachTarget(1)).isFalse();
        assertThat(reachTarget(16)).isFalse();
        assertThat(reachTarget(12)).isTrue();
    }

    @Test
    void idlePeriodResetsTheTarget() {
        trainWithBursts();
        node.clock.advance(Duration.ofMillis(50));
        assertThat(lingers()).isFalse();
    }

    @Test
    void largeVolumeIsCommittedImmediately() {
        trainWithBursts();
        for (int i = 0; i < 12; i++) {
            send(50_000);
        }
        node.iterate();
        assertThat(open()).isZero();
    }

    @Test
    void lingeringCommandsAreRejectedOnShutdown() throws IOException {
        trainWithBursts();
        send(8);
        node.close();
        send(8);
        assertThat(open()).isZero();
        assertThat(replies.subList(sent - 2, sent))
                .hasOnlyElementsOfType(ProposalOutcome.Rejected.class);
    }
}
