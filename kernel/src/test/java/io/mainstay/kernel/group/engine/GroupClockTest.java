package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class GroupClockTest {

    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    /// This node's clock.
    private final SimClock clock = new SimClock(10 * HOUR);

    private final GroupClock time = new GroupClock(clock);

    private void advance(long ms) {
        clock.advance(Duration.ofMillis(ms));
    }

    @Test
    void newLeaderWithAFastClockContinuesFromTheLastTimestamp() {
        long old = 10 * HOUR - 2 * MINUTE;
        time.onEntryApplied(old, true);
        advance(1_000);
        assertThat(time.nextTimestamp(false)).isBetween(old + 1_000, old + 1_050);
        for (int i = 0; i < 60; i++) {
            advance(MINUTE);
            time.nextTimestamp(false);
        }
        assertThat(time.nextTimestamp(false)).as("after an hour").isEqualTo(clock.wallMs());
    }

    @Test
    void leaderThatHasOnlyCaughtUpWithOldEntriesStartsAtThePresent() {
        time.onEntryApplied(10 * HOUR - 20_000, true);
        time.setUnconfirmed(true);
        assertThat(time.nextTimestamp(false)).isEqualTo(10 * HOUR);
    }

    @Test
    void timeKeepsAdvancingAfterALeaderWithAFastClock() {
        time.onEntryApplied(11 * HOUR, true);
        advance(MINUTE);
        assertThat(time.nextTimestamp(false)).isBetween(11 * HOUR + 57_000, 11 * HOUR + MINUTE);
    }

    @Test
    void rapidTimestampsStillConvergeOnTheWallClock() {
        time.onEntryApplied(10 * HOUR - 100, true);
        for (int i = 0; i < 4_000; i++) {
            clock.advance(Duration.ofNanos(1_000_000));
            time.nextTimestamp(false);
        }
        assertThat(time.nextTimestamp(false)).isEqualTo(clock.wallMs());
    }

    @Test
    void withoutALeaderTimeIsTheWallClockButNotBeforeTheLastTimestamp() {
        time.onEntryApplied(9 * HOUR, false);
        assertThat(time.nextTimestamp(false)).isEqualTo(10 * HOUR);
        GroupClock behind = new GroupClock(clock);
        behind.onEntryApplied(11 * HOUR, false);
        assertThat(behind.nextTimestamp(false)).isEqualTo(11 * HOUR);
    }

    @Test
    void soleVoterCountsSuspendedTimeAsElapsed() {
        time.nextTimestamp(true);
        clock.jumpWall(Duration.ofHours(8));
        assertThat(time.nowMs(true)).isEqualTo(18 * HOUR);
        assertThat(time.nextTimestamp(true)).isEqualTo(18 * HOUR);
        clock.jumpWall(Duration.ofHours(-1));
        advance(MINUTE);
        assertThat(time.nextTimestamp(true)).isBetween(18 * HOUR + 57_000, 18 * HOUR + MINUTE);
    }
}
