package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Who waits for whom at a group commit, in virtual time.
class CommitPaceTest {

    private static final Duration MOST = RaftGroups.USUAL_COMMIT_DELAY;

    /// From one client's command to the next one's.
    private static final Duration APART = Duration.ofNanos(20_000);

    private final SteppedNode node =
            new SteppedNode(new SimDisk(64 << 20), new JournalConfig(1 << 20, 0), 1);
    private final List<CommandBatcher<Object>> ways = List.of(way(1), way(2), way(3));
    private final List<Object> answers = new ArrayList<>();
    private int asked;

    CommitPaceTest() throws IOException {}

    private CommandBatcher<Object> way(int group) {
        return new CommandBatcher<>(
                node.groups.group(group),
                MachineId.PROBE,
                8 << 20,
                new CommandBatcher.Unanswered<>() {
                    @Override
                    public Object refused(Outcome.Refused refused) {
                        return refused;
                    }

                    @Override
                    public Object unknown(String message) {
                        return message;
                    }
                });
    }

    private void ask(int bytes) {
        ways.get(asked++ % ways.size()).submit(1, ByteBuffer.allocate(bytes), false, answers::add);
    }

    private int open() {
        return asked - answers.size();
    }

    /// Clients that each ask again when they have their answer, one after the other; the node has a turn after every fourth.
    ///
    /// @return commands for each sync
    private double load(int clients, int commands) {
        long syncs = node.journal.stats().syncs();
        int end = asked + commands;
        while (asked < end) {
            for (int i = 0; i < 4 && open() < clients && asked < end; i++) {
                ask(8);
                node.clock.advance(APART);
            }
            node.turn();
        }
        double each = (double) commands / (node.journal.stats().syncs() - syncs);
        node.clock.advance(open() > 0 ? MOST : Duration.ZERO);
        node.turn();
        assertThat(open()).isZero();
        return each;
    }

    /// Twenty commands at once, again and again: then a commit waits for seventeen.
    private void crowd() {
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 20; i++) {
                ask(8);
            }
            node.turn();
        }
        assertThat(open()).isZero();
    }

    /// Whether a command that comes alone has to wait for others.
    private boolean waits() {
        ask(8);
        node.turn();
        boolean waits = open() > 0;
        node.clock.advance(waits ? MOST : APART);
        node.turn();
        assertThat(open()).as("after the longest delay").isZero();
        return waits;
    }

    @Test
    void oneClientOrTwoNeverWait() {
        for (int round = 0; round < 200; round++) {
            ask(8);
            if (round > 50) {
                ask(8);
            }
            node.turn();
            assertThat(open()).isZero();
        }
    }

    @Test
    void aSingleBurstMakesNobodyWait() {
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 50; i++) {
                ask(8);
            }
            node.turn();
            assertThat(waits()).isFalse();
        }
    }

    @Test
    void clientsOfAllRaftGroupsShareTheirSyncs() {
        crowd();
        assertThat(load(20, 1_600)).isBetween(15.0, 20.0);
    }

    @Test
    void withoutADelayEachTurnHasItsSync() {
        node.groups.delayCommits(Duration.ZERO);
        crowd();
        assertThat(load(20, 1_600)).isEqualTo(4);
    }

    @Test
    void theDriverIsDueWhenTheDelayIsOver() {
        crowd();
        ask(8);
        node.clock.advance(MOST.dividedBy(4));
        assertThat(node.groups.turns.drive()).isEqualTo(MOST.toNanos() * 3 / 4);
    }

    @Test
    void theLastClientOfACrowdSoonWaitsNoMore() {
        crowd();
        int waited = 0;
        for (int i = 0; i < 20; i++) {
            waited += waits() ? 1 : 0;
        }
        assertThat(waited).isBetween(1, 5);
    }

    /// Whether so many commands go without a wait.
    private boolean areEnough(int commands) {
        for (int i = 0; i < commands; i++) {
            ask(8);
        }
        node.turn();
        boolean gone = open() == 0;
        node.clock.advance(gone ? APART : MOST);
        node.turn();
        return gone;
    }

    @Test
    void aCrowdThatIsHeldUpOnceIsWaitedForAsBefore() {
        crowd();
        assertThat(areEnough(1)).isFalse();
        assertThat(areEnough(16)).isFalse();
        assertThat(areEnough(12)).isTrue();
    }

    @Test
    void afterAPauseNobodyWaits() {
        crowd();
        node.clock.advance(Duration.ofMillis(50));
        assertThat(waits()).isFalse();
    }

    @Test
    void muchGoesAtOnce() {
        crowd();
        for (int i = 0; i < 12; i++) {
            ask(50_000);
        }
        node.turn();
        assertThat(open()).isZero();
    }

    @Test
    void whatWaitsWhenTheNodeStopsIsRefused() throws IOException {
        crowd();
        ask(8);
        node.close();
        ask(8);
        assertThat(open()).isZero();
        assertThat(answers.subList(asked - 2, asked)).hasOnlyElementsOfType(Outcome.Refused.class);
    }
}
