package io.mainstay.kernel.timer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.mainstay.kernel.group.engine.GroupClock;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Simulates nodes whose clocks are stepped, with restarts, lost responses and a raft group's leader changes.
class ClusterTimeTest {

    private static final long START_MS = 1_800_000_000_000L;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();
    private static final Duration HOLD = Duration.ofHours(24);
    private static final long[] STEPS_MS = {
        3_000, 90_000, 8 * 3_600_000, 30 * DAY_MS, 3_650 * DAY_MS
    };

    private final List<Node> nodes = new ArrayList<>();
    private long trueMs = START_MS;
    private long lastStampMs = START_MS;

    private final class Node {
        final int id = nodes.size();
        final SimClock machine = new SimClock(trueMs);
        ClusterTime time;
        GroupClock group;
        boolean isUp = true;

        void start(int count) {
            time =
                    new ClusterTime(
                            machine,
                            new RetentionClock(
                                    time == null
                                            ? RetentionClock.State.NONE
                                            : time.retention().state(),
                                    HOLD));
            time.setPeers(
                    IntStream.range(0, count)
                            .filter(other -> other != id)
                            .boxed()
                            .collect(Collectors.toSet()));
            group = new GroupClock(time);
            group.onEntryApplied(lastStampMs, false);
            isUp = true;
        }

        void setError(long errorMs) {
            machine.jumpWall(Duration.ofMillis(trueMs + errorMs - machine.wallMs()));
        }
    }

    private void startNodes(int count) {
        for (int i = 0; i < count; i++) {
            nodes.add(new Node());
            nodes.getLast().start(count);
        }
        pass(1_000, () -> true);
    }

    private void pass(long ms, BooleanSupplier arrives) {
        trueMs += ms;
        nodes.forEach(node -> node.machine.advance(Duration.ofMillis(ms)));
        List<Node> up = nodes.stream().filter(node -> node.isUp).toList();
        for (Node node : up) {
            node.time.update();
            for (Node peer : up) {
                if (arrives.getAsBoolean()) {
                    node.time.onSample(
                            peer.id,
                            node.machine.nanoTime(),
                            peer.time.machineMs(),
                            peer.time.retentionMs());
                }
            }
        }
    }

    private void pass(Duration time) {
        pass(time.toMillis(), () -> true);
    }

    private long stamp(Node leader) {
        lastStampMs = leader.group.nextTimestamp(nodes.size() == 1);
        nodes.stream()
                .filter(node -> node.isUp)
                .forEach(node -> node.group.onEntryApplied(lastStampMs, node.id != leader.id));
        return lastStampMs;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 9})
    void aMinorityOfWrongClocksMakesNothingEarly(int count) {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            nodes.clear();
            startNodes(count);
            for (int round = 0; round < 300; round++) {
                Node node = nodes.get(random.nextInt(count));
                switch (random.nextInt(12)) {
                    case 0, 1 ->
                            nodes.get(random.nextInt((count - 1) / 2))
                                    .setError(
                                            STEPS_MS[random.nextInt(STEPS_MS.length)]
                                                    * (random.nextBoolean() ? 1 : -1));
                    case 2 -> node.isUp = false;
                    case 3, 4 -> node.start(count);
                    case 5 -> nodes.forEach(each -> each.start(count));
                    default -> {}
                }
                pass(1_000, () -> random.nextInt(4) > 0);
                if (node.isUp) {
                    assertNotEarly(seed, node);
                }
            }
            nodes.stream().filter(node -> !node.isUp).forEach(node -> node.start(count));
            pass(Duration.ofSeconds(1));
            pass(Duration.ofMinutes(15));
            nodes.forEach(node -> assertThat(stamp(node)).isCloseTo(trueMs, within(300L)));
        }
    }

    private void assertNotEarly(int seed, Node node) {
        assertThat(stamp(node)).as("a timestamp with seed %d", seed).isLessThan(trueMs + 300);
        assertThat(node.time.retentionMs())
                .as("retention with seed %d", seed)
                .isLessThan(trueMs + 300);
    }

    @Test
    void aCorrectedClockBringsTheTimeBack() {
        startNodes(1);
        Node node = nodes.getFirst();
        node.setError(30 * DAY_MS);
        pass(Duration.ofSeconds(35));
        assertThat(stamp(node)).isEqualTo(trueMs + 30 * DAY_MS);
        assertThat(node.time.retentionMs()).isEqualTo(trueMs);
        assertThat(node.time.retention().describeGap()).isPresent();

        node.setError(0);
        node.start(1);
        pass(Duration.ofSeconds(1));
        assertThat(stamp(node)).isEqualTo(trueMs);
        assertThat(node.time.retention().describeGap()).isEmpty();
    }

    @Test
    void aGapIsHeldAcrossRestartsAndThenAccepted() {
        startNodes(1);
        Node node = nodes.getFirst();
        node.isUp = false;
        pass(Duration.ofDays(10));
        node.start(1);
        pass(Duration.ZERO);
        pass(Duration.ofHours(23));
        node.start(1);
        pass(Duration.ofMinutes(59));
        assertThat(node.time.retentionMs()).isEqualTo(trueMs - 10 * DAY_MS);

        pass(Duration.ofMinutes(1));
        assertThat(node.time.retentionMs()).isEqualTo(trueMs);
    }

    @Test
    void aNodeThatWasDownHasNoGapIfItsPeersRan() {
        startNodes(3);
        nodes.getFirst().isUp = false;
        pass(Duration.ofDays(10));
        nodes.getFirst().start(3);
        pass(Duration.ofSeconds(1));

        assertThat(nodes.getFirst().time.retention().describeGap()).isEmpty();
    }

    @Test
    void ofTwoClocksOneFromBeforeTheLastRunIsIgnored() {
        startNodes(3);
        nodes.forEach(node -> node.isUp = false);
        pass(Duration.ofHours(5));
        nodes.getFirst().setError(-3_650 * DAY_MS);
        nodes.get(0).start(3);
        nodes.get(1).start(3);
        pass(Duration.ofSeconds(1));

        assertThat(stamp(nodes.getFirst())).isCloseTo(trueMs, within(300L));
    }
}
