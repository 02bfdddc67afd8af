package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

/// Tests heartbeats in virtual time.
class AmqpHeartbeatMonitorTest {

    private static final int INTERVAL_SECONDS = 10;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FakeMonitoredConnection connection = new FakeMonitoredConnection();
    private AmqpHeartbeatMonitor heartbeats;

    private static final class FakeMonitoredConnection
            implements AmqpHeartbeatMonitor.MonitoredConnection {
        long bytesIn;
        long bytesOut;
        boolean paused;
        int heartbeats;
        int lost;

        @Override
        public long bytesIn() {
            return bytesIn;
        }

        @Override
        public long bytesOut() {
            return bytesOut;
        }

        @Override
        public boolean isReadPaused() {
            return paused;
        }

        @Override
        public void sendHeartbeat() {
            heartbeats++;
            bytesOut += 8;
        }

        @Override
        public void onHeartbeatTimeout() {
            lost++;
        }
    }

    @BeforeEach
    void start() {
        channel.freezeTime();
        heartbeats = new AmqpHeartbeatMonitor(connection, channel.eventLoop(), INTERVAL_SECONDS);
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    @Test
    void idleServerSendsAHeartbeatInEachInterval() {
        for (int interval = 1; interval <= 10; interval++) {
            connection.bytesIn++;
            advanceSeconds(INTERVAL_SECONDS);
            assertThat(connection.heartbeats).isBetween(interval, 2 * interval);
        }
        assertThat(connection.lost).isZero();
    }

    @Test
    void busyServerSendsNoHeartbeats() {
        for (int i = 0; i < 100; i++) {
            connection.bytesIn++;
            connection.bytesOut++;
            advanceSeconds(1);
        }
        assertThat(connection.heartbeats).isZero();
    }

    @Test
    void clientTimesOutAfterTwoIdleIntervalsAndNotBefore() {
        connection.bytesIn++;
        advanceSeconds(2 * INTERVAL_SECONDS);
        assertThat(connection.lost).isZero();
        advanceSeconds(INTERVAL_SECONDS);
        assertThat(connection.lost).isOne();
        advanceSeconds(10 * INTERVAL_SECONDS);
        assertThat(connection.lost).as("told once").isOne();
    }

    @Test
    void anyByteCountsAsAHeartbeat() {
        for (int i = 0; i < 50; i++) {
            advanceSeconds(2 * INTERVAL_SECONDS);
            connection.bytesIn++;
        }
        assertThat(connection.lost).isZero();
    }

    @Test
    void clientDoesNotTimeOutWhileReadsArePaused() {
        connection.paused = true;
        advanceSeconds(20 * INTERVAL_SECONDS);
        assertThat(connection.lost).isZero();
        connection.paused = false;
        advanceSeconds(2 * INTERVAL_SECONDS);
        assertThat(connection.lost).isZero();
        advanceSeconds(INTERVAL_SECONDS);
        assertThat(connection.lost).isOne();
    }

    @Test
    void blockedClientGetsFrequentHeartbeatsEvenIfDisabled() {
        FakeMonitoredConnection none = new FakeMonitoredConnection();
        AmqpHeartbeatMonitor ofNone = new AmqpHeartbeatMonitor(none, channel.eventLoop(), 0);
        ofNone.setBlocked(true);
        ofNone.setBlocked(true);
        advanceSeconds(10 * AmqpHeartbeatMonitor.BLOCKED_INTERVAL_SECONDS);
        assertThat(none.heartbeats).isEqualTo(10);
        ofNone.setBlocked(false);
        advanceSeconds(100);
        ofNone.setBlocked(true);
        ofNone.stop();
        advanceSeconds(100);
        assertThat(none.heartbeats).isEqualTo(10);
        assertThat(none.lost).isZero();
    }

    @Test
    void zeroIntervalDisablesChecks() {
        FakeMonitoredConnection none = new FakeMonitoredConnection();
        new AmqpHeartbeatMonitor(none, channel.eventLoop(), 0);
        advanceSeconds(1_000);
        assertThat(none.heartbeats + none.lost).isZero();
    }

    @Test
    void stoppedMonitorRunsNoChecks() {
        heartbeats.stop();
        advanceSeconds(20 * INTERVAL_SECONDS);
        assertThat(connection.heartbeats + connection.lost).isZero();
    }
}
