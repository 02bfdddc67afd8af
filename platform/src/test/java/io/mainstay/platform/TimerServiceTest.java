package io.mainstay.platform;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class TimerServiceTest implements Clock {
    private static final Duration TICK = Duration.ofMillis(100);

    private long nowMs;
    private final TimerService timers = new TimerService(this, TICK);
    private final List<Long> calls = new ArrayList<>();

    @Override
    public long wallMs() {
        throw new AssertionError("Periods must not depend on the wall clock");
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }

    private void tickAt(long... timesMs) {
        for (long timeMs : timesMs) {
            nowMs = timeMs;
            timers.tick();
        }
    }

    @Test
    void missedCallsAreNotMadeUp() {
        timers.every(Duration.ofSeconds(1), () -> calls.add(nowMs));
        tickAt(900, 990, 1_100, 9_000, 9_100, 10_000);
        assertThat(calls).containsExactly(990L, 9_000L, 10_000L);
    }

    @Test
    void aFailedTaskRunsAgainAndStopsNoOther() {
        timers.every(
                TICK,
                () -> {
                    calls.add(-nowMs);
                    throw new IllegalStateException("planted");
                });
        timers.every(TICK, () -> calls.add(nowMs));
        tickAt(100, 200);
        assertThat(calls).containsExactly(-100L, 100L, -200L, 200L);
    }

    @Test
    void aCancelledTaskIsNotCalledAgain() {
        TimerService.Task task = timers.every(TICK, () -> calls.add(nowMs));
        tickAt(100);
        task.close();
        tickAt(200);
        assertThat(calls).containsExactly(100L);
    }
}
