package io.mainstay.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class SessionExpiryClockTest {

    private static final TrackedSession ONE = new TrackedSession(1, 4_000, 1);
    private static final TrackedSession TWO = new TrackedSession(2, 4_000, 1);
    private final SessionExpiryClock clock = new SessionExpiryClock();

    private List<TrackedSession> expiredAt(long ms) {
        return clock.findExpired(ms * 1_000_000, List.of(TWO, ONE)::stream);
    }

    @Test
    void sessionExpiresWithoutHeartbeats() {
        clock.onLeadershipGained(0);
        for (int ms = 0; ms <= 4_000; ms += 100) {
            clock.touch(1, ms * 1_000_000L);
            assertThat(expiredAt(ms)).isEmpty();
        }
        assertThat(expiredAt(4_100)).containsExactly(TWO);
        for (int ms = 4_200; ms <= 8_000; ms += 100) {
            assertThat(expiredAt(ms)).containsExactly(TWO);
        }
        assertThat(expiredAt(8_100)).containsExactly(ONE, TWO);
    }

    @Test
    void processPauseDoesNotExpireSessions() {
        clock.onLeadershipGained(0);
        expiredAt(0);
        assertThat(expiredAt(60_000)).isEmpty();
        assertThat(expiredAt(60_100)).isEmpty();
    }

    @Test
    void newLeaderRestartsAllTimeouts() {
        clock.onLeadershipGained(0);
        for (int ms = 0; ms <= 3_900; ms += 100) {
            expiredAt(ms);
        }
        clock.onLeadershipGained(3_900 * 1_000_000L);
        for (int ms = 3_900; ms <= 7_900; ms += 100) {
            assertThat(expiredAt(ms)).isEmpty();
        }
        assertThat(expiredAt(8_000)).containsExactly(ONE, TWO);
    }
}
