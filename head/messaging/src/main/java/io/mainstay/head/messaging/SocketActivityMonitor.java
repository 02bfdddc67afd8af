package io.mainstay.head.messaging;

import io.mainstay.messaging.client.SingleWriterCounter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/// Counts the bytes of a [MessagingConnection], sends heartbeats while it is idle, and reports a
/// client that has stopped sending. Any byte counts as a heartbeat. Confined to the event loop,
/// except for the counts.
final class SocketActivityMonitor extends ChannelDuplexHandler implements Runnable {
    /// Applies even if heartbeats are off, because clients accept one at any time.
    static final long PROBE_INTERVAL_MS = 2000;

    private static final long MIN_CHECK_MS = 50;

    /// A timeout is detected at most a sixth late.
    private static final int CHECKS_PER_TIMEOUT = 6;

    /// With a single check, a busy connection would look the same as an idle one.
    private static final int CHECKS_PER_HEARTBEAT = 2;

    private final MessagingConnection connection;
    final SingleWriterCounter bytesIn = new SingleWriterCounter();
    final SingleWriterCounter bytesOut = new SingleWriterCounter();
    private @Nullable Future<?> timer;
    private @Nullable Future<?> probe;

    // Counted in checks, so that a stall of this node does not count against the client. A limit of
    // 0 is off.
    private int sendAfter;
    private int timeoutAfter;
    private int sinceWrite;
    private int sinceRead;

    SocketActivityMonitor(MessagingConnection connection) {
        this.connection = connection;
    }

    /// Sends a heartbeat after half of `sendMs` without output. See
    /// [MessagingConnection#startHeartbeats].
    void start(long sendMs, long timeoutMs) {
        stop();
        long idleMs = sendMs / 2;
        long checkMs =
                Math.min(
                        sendMs > 0 ? idleMs / CHECKS_PER_HEARTBEAT : Long.MAX_VALUE,
                        timeoutMs > 0
                                ? Math.ceilDiv(timeoutMs, CHECKS_PER_TIMEOUT)
                                : Long.MAX_VALUE);
        if (checkMs == Long.MAX_VALUE) {
            return;
        }
        checkMs = Math.max(MIN_CHECK_MS, checkMs);
        sendAfter = sendMs > 0 ? Math.clamp(idleMs / checkMs, 1, Integer.MAX_VALUE) : 0;
        timeoutAfter = Math.clamp(Math.ceilDiv(timeoutMs, checkMs), 0, Integer.MAX_VALUE);
        timer = repeat(checkMs, this);
    }

    private Future<?> repeat(long intervalMs, Runnable action) {
        return connection
                .channel()
                .eventLoop()
                .scheduleWithFixedDelay(action, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        if (sendAfter > 0 && ++sinceWrite >= sendAfter) {
            sendHeartbeat();
        }
        sinceRead = connection.isReadPaused() ? 0 : sinceRead + 1;
        if (timeoutAfter > 0 && sinceRead > timeoutAfter) {
            stop();
            connection.onHeartbeatTimeout();
        }
    }

    /// A blocked socket is not read, so only a write can reveal that the client has closed it.
    void setBlocked(boolean blocked) {
        if (blocked && probe == null) {
            probe = repeat(PROBE_INTERVAL_MS, this::sendHeartbeat);
        } else if (!blocked && probe != null) {
            probe.cancel(false);
            probe = null;
        }
    }

    private void sendHeartbeat() {
        // Pending output already serves as a heartbeat.
        if (connection.channel().isWritable()) {
            connection.sendHeartbeat();
        }
    }

    void stop() {
        setBlocked(false);
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes) {
            bytesIn.add(bytes.readableBytes());
        }
        sinceRead = 0;
        connection.onInput(context, message);
    }

    /// Enforces the connection's pause. A decoder asks for more input after any read from which it
    /// emitted no frame, even while auto-read is off.
    @Override
    public void read(ChannelHandlerContext context) {
        if (connection.hasPausedReads()) {
            // A guard may have turned it on. The end of the pause must find it off.
            context.channel().config().setAutoRead(false);
        } else {
            context.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            bytesOut.add(bytes.readableBytes());
        }
        sinceWrite = 0;
        context.write(message, promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stop();
        context.fireChannelInactive();
    }
}
