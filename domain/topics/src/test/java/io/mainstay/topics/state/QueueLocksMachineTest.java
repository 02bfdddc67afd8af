package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.topics.command.QueueLockCommand;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class QueueLocksMachineTest {
    private final QueueLocksMachine machine = new QueueLocksMachine();

    private boolean lock(long timeMs, String client, long source, long request) {
        return !machine.apply(
                        0,
                        timeMs,
                        new QueueLockCommand(
                                false,
                                "g",
                                client,
                                List.of(1L),
                                source,
                                request,
                                60,
                                new ClockReading(timeMs, timeMs)))
                .reply()
                .isEmpty();
    }

    private void unlock(long timeMs, String client, long source, long request, long graceMs) {
        machine.apply(
                0,
                timeMs,
                new QueueLockCommand(
                        true,
                        "g",
                        client,
                        List.of(1L),
                        source,
                        request,
                        graceMs,
                        new ClockReading(timeMs, timeMs)));
    }

    @Test
    void lockLastsUntilItsLeaseOrGraceTimeEnds() {
        assertThat(lock(0, "a", 1, 1)).isTrue();
        assertThat(lock(20, "a", 1, 2)).isTrue();
        unlock(21, "b", 1, 3, 0);
        assertThat(lock(79, "b", 1, 4)).isFalse();
        assertThat(lock(80, "b", 1, 5)).isTrue();
        unlock(81, "b", 1, 6, 30);
        assertThat(machine.holders("g", List.of(1L, 2L), 110)).isEqualTo(Map.of(1L, "b"));
        assertThat(machine.holders("other", List.of(1L), 110)).isEmpty();
        assertThat(lock(111, "a", 1, 7)).isTrue();
    }

    @Test
    void overtakenUnlockIsIgnored() {
        lock(0, "a", 1, 3);
        lock(1, "a", 1, 1);
        unlock(2, "a", 1, 2, 0);
        assertThat(lock(3, "b", 1, 4)).isFalse();
    }

    @Test
    void pausedNodeCannotEndALeaseFromAnotherNode() {
        lock(0, "a", 2, 1);
        lock(10, "a", 1, 1);
        unlock(11, "a", 1, 2, 0);
        assertThat(lock(59, "b", 2, 2)).isFalse();
        assertThat(lock(60, "b", 2, 3)).isTrue();
    }
}
