package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

class EngineClockTest {

    @Test
    void runsSlowerByTheTimeoutFactorAndNeverJumps() {
        SimClock clock = new SimClock(0);
        AtomicInteger factor = new AtomicInteger(1);
        EngineClock time = new EngineClock(clock, factor::get);
        long start = time.milliseconds();

        clock.advance(Duration.ofSeconds(1));
        assertThat(time.milliseconds() - start).isEqualTo(1_000);

        factor.set(4);
        clock.advance(Duration.ofSeconds(2));
        assertThat(time.milliseconds() - start).isEqualTo(1_500);

        factor.set(1);
        assertThat(time.milliseconds() - start).isEqualTo(1_500);
        time.skip(1_000);
        assertThat(time.milliseconds() - start).isEqualTo(2_500);
    }
}
