package io.mainstay.head.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class EurekaFailoverPrompterTest {

    @Test
    void requestFailsWithItsRetriesOnceAMinute() {
        SimClock clock = new SimClock(0);
        var prompter = new EurekaFailoverPrompter(clock, () -> true);

        assertThat(prompter.isPrompting(1)).isTrue();
        clock.advance(Duration.ofMillis(100));
        assertThat(prompter.isPrompting(1)).isTrue();

        clock.advance(Duration.ofSeconds(30));
        assertThat(prompter.isPrompting(1)).isFalse();
        assertThat(prompter.isPrompting(2)).isTrue();

        clock.advance(Duration.ofSeconds(30));
        assertThat(prompter.isPrompting(1)).isTrue();
    }
}
