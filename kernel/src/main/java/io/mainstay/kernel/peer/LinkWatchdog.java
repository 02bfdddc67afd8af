package io.mainstay.kernel.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Sends heartbeats on an outbound connection, and closes it if the peer stays silent.
///
/// A connection in use gets a heartbeat after one interval without input. An unused one gets only enough
/// to keep the peer from closing it. The checks of all connections fall on the same instants, so an
/// event loop wakes once for them. Confined to the event loop, except [#onRequest].
final class LinkWatchdog extends ChannelInboundHandlerAdapter {
    /// The intervals without a request after which a connection is unused, and between its heartbeats.
    private static final int UNUSED_INTERVALS = 6;

    private final PeerLimits limits;
    private final boolean isAlwaysUsed;
    private final Runnable onTimeout;
    private volatile boolean hasRequested;
    private boolean hasRead;
    private boolean isEstablished;

    // In intervals.
    private int sinceRequest;
    private int sinceWrite;
    private int unanswered;

    LinkWatchdog(PeerLimits limits, boolean isAlwaysUsed, Runnable onTimeout) {
        this.limits = limits;
        this.isAlwaysUsed = isAlwaysUsed;
        this.onTimeout = onTimeout;
    }

    void onEstablished() {
        isEstablished = true;
    }

    void onRequest() {
        if (!hasRequested) {
            hasRequested = true;
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        schedule(context);
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        hasRead = true;
        context.fireChannelRead(bytes);
    }

    private void schedule(ChannelHandlerContext context) {
        long interval = limits.heartbeatInterval().toNanos();
        var ticker = context.executor().ticker();
        long late =
                Math.floorMod(ticker.initialNanoTime() + ticker.nanoTime() + interval / 2, interval)
                        - interval / 2;
        context.executor().schedule(() -> check(context), interval - late, TimeUnit.NANOSECONDS);
    }

    private void check(ChannelHandlerContext context) {
        if (!context.channel().isActive()) {
            return;
        }
        boolean requested = hasRequested;
        hasRequested = false;
        sinceRequest = requested ? 0 : Math.min(sinceRequest + 1, UNUSED_INTERVALS);
        sinceWrite = requested ? 0 : sinceWrite + 1;
        boolean isDue = sinceWrite >= UNUSED_INTERVALS;
        boolean expectsInput =
                isAlwaysUsed || sinceRequest < UNUSED_INTERVALS || isDue || unanswered > 0;
        unanswered = hasRead || !expectsInput ? 0 : unanswered + 1;
        hasRead = false;
        // A node that starts on a busy machine is slow to complete the handshake, and each
        // aborted attempt costs it the same work again.
        Duration timeout = isEstablished ? limits.idleTimeout() : limits.handshakeTimeout();
        if (unanswered * limits.heartbeatInterval().toMillis() >= timeout.toMillis()) {
            onTimeout.run();
            context.channel().close();
            return;
        }
        if (isEstablished && (unanswered > 0 || isDue)) {
            sinceWrite = 0;
            PeerFraming.sendHeartbeat(context.pipeline().lastContext());
        }
        schedule(context);
    }
}
