package io.mainstay.kernel.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class TimerTriggerTest {

    private final SimClock clock = new SimClock(1_700_000_000_000L);
    private final List<Runnable> fired = new ArrayList<>();
    private long nextDueMs = Long.MAX_VALUE;

    private final TimerTrigger trigger =
            new TimerTrigger(group(), clock, Duration.ofSeconds(5), () -> nextDueMs, fired::add);

    /// Returns a fake group that only runs tasks immediately and reports the time.
    private long revision = -1;

    private int checks;

    private RaftGroup group() {
        return (RaftGroup)
                Proxy.newProxyInstance(
                        RaftGroup.class.getClassLoader(),
                        new Class<?>[] {RaftGroup.class},
                        (self, method, arguments) -> {
                            if (method.getName().equals("execute")) {
                                checks++;
                                ((Runnable) arguments[0]).run();
                            }
                            if (method.getName().equals("revision")) {
                                return revision;
                            }
                            return method.getName().equals("timeMs") ? clock.wallMs() : null;
                        });
    }

    private void advance(Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 100) {
            clock.advance(Duration.ofMillis(100));
            trigger.tick();
        }
    }

    @Test
    void applyThreadIsWokenOnlyByAChangeOrADueTimer() {
        revision = 1;
        nextDueMs = clock.wallMs() + 20_000;
        trigger.onLeadershipGained(1);
        advance(Duration.ofSeconds(10));
        assertThat(checks).isEqualTo(1);

        revision++;
        advance(Duration.ofSeconds(9));
        assertThat(checks).isEqualTo(2);

        advance(Duration.ofSeconds(1));
        assertThat(checks).isEqualTo(3);
    }

    @Test
    void onlyTheLeaderProposesOneCommandAtATime() {
        nextDueMs = 0;
        advance(Duration.ofSeconds(10));
        assertThat(fired).isEmpty();

        trigger.onLeadershipGained(1);
        advance(Duration.ofSeconds(4));
        assertThat(fired).as("in the grace of a new leader").isEmpty();
        advance(Duration.ofSeconds(2));
        assertThat(fired).hasSize(1);

        advance(Duration.ofSeconds(2));
        assertThat(fired).as("while one is under way").hasSize(1);
        fired.getFirst().run();
        advance(Duration.ofSeconds(1));
        assertThat(fired).hasSize(2);

        trigger.onLeadershipLost(1);
        fired.getLast().run();
        advance(Duration.ofSeconds(10));
        assertThat(fired).hasSize(2);
    }

    @Test
    void nothingIsProposedBeforeATimerIsDue() {
        trigger.onLeadershipGained(1);
        nextDueMs = clock.wallMs() + 20_000;
        advance(Duration.ofSeconds(19));
        assertThat(fired).isEmpty();
        advance(Duration.ofSeconds(2));
        assertThat(fired).hasSize(1);
    }

    @Test
    void gracePeriodFollowsAProcessPause() {
        trigger.onLeadershipGained(1);
        advance(Duration.ofSeconds(6));
        nextDueMs = 0;
        clock.advance(Duration.ofMinutes(1));
        trigger.tick();
        advance(Duration.ofSeconds(4));
        assertThat(fired).isEmpty();
        advance(Duration.ofSeconds(2));
        assertThat(fired).hasSize(1);
    }
}
