package io.mainstay.head.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Tests heartbeats in virtual time.
class SocketActivityMonitorTest {
    private static final int SEND_MS = 10_000;
    private static final int TIMEOUT_MS = 30_000;
    private static final int LATEST_TIMEOUT_MS = TIMEOUT_MS * 7 / 6;

    private final LineSocket connection = new LineSocket();

    @Test
    void idleServerSendsAHeartbeatEveryHalfInterval() {
        connection.startHeartbeats(SEND_MS, 0);

        for (int i = 0; i < 10; i++) {
            connection.advanceMs(SEND_MS / 2);
            assertThat(connection.takeOutput()).containsExactly("heartbeat");
        }
    }

    @Test
    void busyServerSendsNoHeartbeats() {
        connection.startHeartbeats(SEND_MS, 0);

        for (int i = 0; i < 100; i++) {
            connection.writeLine("data");
            connection.advanceMs(1_000);
        }

        assertThat(connection.takeOutput()).containsOnly("data");
    }

    @Test
    void unreadOutputGetsNoHeartbeatsBehindIt() {
        connection.startHeartbeats(SEND_MS, 0);
        connection.socket.unsafe().outboundBuffer().setUserDefinedWritability(1, false);

        connection.advanceMs(10 * SEND_MS);

        assertThat(connection.takeOutput()).isEmpty();
    }

    @Test
    void clientTimesOutAtMostASixthLateAndAnyByteDelaysIt() {
        connection.startHeartbeats(0, TIMEOUT_MS);
        for (int i = 0; i < 10; i++) {
            connection.advanceMs(TIMEOUT_MS);
            assertThat(connection.socket.isOpen()).isTrue();
            connection.receive("x");
        }

        connection.advanceMs(LATEST_TIMEOUT_MS);

        assertThat(connection.socket.isOpen()).isFalse();
    }

    @Test
    void clientDoesNotTimeOutWhileReadsArePaused() {
        connection.startHeartbeats(0, TIMEOUT_MS);
        connection.receive("wait\nwaiting\n");
        connection.advanceMs(10 * TIMEOUT_MS);

        connection.pending.complete("done");
        connection.advanceMs(TIMEOUT_MS);
        assertThat(connection.socket.isOpen()).isTrue();

        connection.advanceMs(LATEST_TIMEOUT_MS - TIMEOUT_MS);
        assertThat(connection.socket.isOpen()).isFalse();
    }

    @Test
    void blockedClientIsProbedEvenWithoutHeartbeats() {
        connection.startHeartbeats(0, 0);
        connection.activity.setBlocked(true);
        connection.activity.setBlocked(true);
        connection.advanceMs(SocketActivityMonitor.PROBE_INTERVAL_MS);
        assertThat(connection.takeOutput()).containsExactly("heartbeat");

        connection.activity.setBlocked(false);
        connection.advanceMs(100_000);
        assertThat(connection.takeOutput()).isEmpty();
        assertThat(connection.socket.isOpen()).isTrue();
    }

    @Test
    void closingConnectionSendsNoHeartbeats() {
        connection.startHeartbeats(1_000, TIMEOUT_MS);
        connection.receive("wait\n");

        connection.close();
        connection.advanceMs(10_000);

        assertThat(connection.takeOutput()).isEmpty();
    }

    @Test
    void bytesAreCountedInBothDirections() {
        connection.receive("echo\npartial");

        assertThat(connection.activity.bytesIn.get()).isEqualTo(12);
        assertThat(connection.activity.bytesOut.get()).isEqualTo(4);
    }
}
