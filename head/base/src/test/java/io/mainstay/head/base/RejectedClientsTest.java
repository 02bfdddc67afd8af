package io.mainstay.head.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.time.Duration;

class RejectedClientsTest {
    private final SimClock clock = new SimClock(0);
    private final RejectedClients clients = new RejectedClients("redis", clock);

    private static RejectedClients.Attempt connection(int port) {
        return new RejectedClients.Attempt(InetAddress.ofLiteral("10.0.0.5"), port);
    }

    /// Rejects one connection, and admits another, or the same.
    private void rejectRepeatedly(int rejectedPort, int admittedPort) {
        for (int i = 0; i < RejectedClients.MIN_REJECTIONS; i++) {
            assertThat(clients.describe()).isEmpty();
            clients.onRejected(connection(rejectedPort), false);
            clients.onAdmitted(connection(admittedPort));
            clock.advance(Duration.ofSeconds(30));
        }
    }

    @Test
    void clientIsReportedAlthoughAnotherAtItsAddressLogsIn() {
        rejectRepeatedly(1, 2);
        assertThat(clients.describe()).containsExactly("redis from 10.0.0.5 (no credentials)");

        clock.advance(RejectedClients.MAX_AGE);
        assertThat(clients.describe()).isEmpty();
    }

    @Test
    void clientThatAnswersTheChallengeIsNotReported() {
        rejectRepeatedly(1, 1);
        assertThat(clients.describe()).isEmpty();
    }
}
