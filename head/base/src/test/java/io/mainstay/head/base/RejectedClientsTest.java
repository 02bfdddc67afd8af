package io.mainstay.head.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.time.Duration;

class RejectedClientsTest {
    private static final InetAddress HOST = InetAddress.ofLiteral("10.0.0.5");

    private final SimClock clock = new SimClock(0);
    private final RejectedClients clients = new RejectedClients("eureka", clock);

    private void rejectRepeatedly(String agent) {
        for (int i = 0; i < RejectedClients.MIN_REJECTIONS; i++) {
            assertThat(clients.describe()).isEmpty();
            clients.onRejected(HOST, agent, false);
            clock.advance(Duration.ofSeconds(30));
        }
    }

    @Test
    void clientIsReportedUntilItLogsIn() {
        rejectRepeatedly("orders");
        clients.onAdmitted(HOST, "another program");
        assertThat(clients.describe()).containsExactly("eureka from 10.0.0.5 (no credentials)");

        clients.onAdmitted(HOST, "orders");
        assertThat(clients.describe()).isEmpty();
    }

    @Test
    void clientThatGivesUpIsForgotten() {
        rejectRepeatedly("orders");
        clock.advance(RejectedClients.MAX_AGE);
        assertThat(clients.describe()).isEmpty();
    }
}
