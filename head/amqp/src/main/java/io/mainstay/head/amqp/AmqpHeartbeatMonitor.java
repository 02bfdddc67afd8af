package io.mainstay.head.amqp;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/// Sends heartbeats on an idle connection and closes the connection when the client stops sending.
/// Confined to the event loop.
///
/// The monitor checks twice per interval. If nothing was written since the last check, it sends a
/// heartbeat. If nothing was read for [#MAX_IDLE_CHECKS] consecutive checks, the client is
/// considered dead. Any byte counts as a heartbeat.
///
/// The server does not read from a blocked client, so it detects neither missed heartbeats nor a
/// closed socket. It sends heartbeats more often instead: a dead peer responds with a TCP reset,
/// and the next write fails.
final class AmqpHeartbeatMonitor {

    /// Two intervals, plus the partial interval in which the last byte arrived.
    static final int MAX_IDLE_CHECKS = 5;

    /// Heartbeat interval for a blocked client. It applies even if heartbeats are disabled, because
    /// clients accept a heartbeat at any time.
    static final int BLOCKED_INTERVAL_SECONDS = 2;

    /// The monitor's view of a connection.
    interface MonitoredConnection {
        long bytesIn();

        long bytesOut();

        /// Whether the server has paused reads. The absence of input then says nothing about the
        /// client.
        boolean isReadPaused();

        void sendHeartbeat();

        void onHeartbeatTimeout();
    }

    private final MonitoredConnection connection;
    private final EventLoop loop;
    private @Nullable ScheduledFuture<?> blockedTask;
    private final @Nullable ScheduledFuture<?> checkTask;
    private long bytesIn;
    private long bytesOut;
    private int idleChecks;

    /// @param seconds the negotiated interval, or 0 to disable heartbeats
    AmqpHeartbeatMonitor(MonitoredConnection connection, EventLoop loop, int seconds) {
        this.connection = connection;
        this.loop = loop;
        this.bytesIn = connection.bytesIn();
        this.bytesOut = connection.bytesOut();
        long halfMs = seconds * 500L;
        this.checkTask =
                seconds == 0
                        ? null
                        : loop.scheduleAtFixedRate(
                                this::check, halfMs, halfMs, TimeUnit.MILLISECONDS);
    }

    void check() {
        if (connection.bytesOut() == bytesOut) {
            connection.sendHeartbeat();
        }
        bytesOut = connection.bytesOut();
        idleChecks =
                connection.bytesIn() == bytesIn && !connection.isReadPaused() ? idleChecks + 1 : 0;
        bytesIn = connection.bytesIn();
        if (idleChecks >= MAX_IDLE_CHECKS) {
            stop();
            connection.onHeartbeatTimeout();
        }
    }

    /// Records whether the client is blocked. Idempotent.
    void setBlocked(boolean blocked) {
        if (blocked && blockedTask == null) {
            blockedTask =
                    loop.scheduleAtFixedRate(
                            connection::sendHeartbeat,
                            BLOCKED_INTERVAL_SECONDS,
                            BLOCKED_INTERVAL_SECONDS,
                            TimeUnit.SECONDS);
        } else if (!blocked && blockedTask != null) {
            blockedTask.cancel(false);
            blockedTask = null;
        }
    }

    void stop() {
        setBlocked(false);
        if (checkTask != null) {
            checkTask.cancel(false);
        }
    }
}
