package io.mainstay.head.amqp;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/// Keeps a quiet connection alive, and ends one whose client is gone. Event loop only.
///
/// It looks twice in an interval: nothing written since means a heartbeat; nothing read at
/// [#MAX_IDLE_CHECKS] looks in a row means that the client is gone. Any byte counts.
///
/// A client that is held back is not read, so neither its silence nor the end of its connection
/// shows. But who is gone answers what is written to it with a reset, and the next write fails: so
/// it is written to more often.
final class AmqpHeartbeatMonitor {

    /// Two intervals, and the part of one in which the last byte came.
    static final int MAX_IDLE_CHECKS = 5;

    /// How often a client is written to while it is held back, also if no heartbeats are agreed: clients take one at any time.
    static final int BLOCKED_INTERVAL_SECONDS = 2;

    /// What it looks at.
    interface MonitoredConnection {
        long bytesIn();

        long bytesOut();

        /// Whether the node itself does not read now: then silence says nothing.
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

    /// @param seconds agreed interval, 0: none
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
        idleChecks = connection.bytesIn() == bytesIn && !connection.isReadPaused() ? idleChecks + 1 : 0;
        bytesIn = connection.bytesIn();
        if (idleChecks >= MAX_IDLE_CHECKS) {
            stop();
            connection.onHeartbeatTimeout();
        }
    }

    /// The client is held back from now on, or not any more. Asked twice it is the same.
    void setBlocked(boolean blocked) {
        if (blocked && blockedTask == null) {
            blockedTask =
                    loop.scheduleAtFixedRate(
                            connection::sendHeartbeat, BLOCKED_INTERVAL_SECONDS, BLOCKED_INTERVAL_SECONDS, TimeUnit.SECONDS);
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
