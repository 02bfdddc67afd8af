package io.mainstay.head.messaging;

import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientQuotas;
import io.netty.channel.ChannelOutboundBuffer;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Closes a connection that stalls within a large message while the node's memory for such messages
/// is short. Otherwise a few stalled clients would block all others. Confined to the event loop.
final class LargeMessageWatchdog {
    private static final long STALL_SECONDS = 15;

    /// More than heartbeats amount to.
    private static final long MIN_PROGRESS_BYTES = 16 << 10;

    private final MessagingSocket socket;
    private @Nullable Future<?> timer;

    LargeMessageWatchdog(MessagingSocket socket) {
        this.socket = socket;
    }

    /// Schedules a check if the connection holds a large message.
    void watch() {
        if (timer != null || socket.isClosing()) {
            return;
        }
        boolean hadInput = awaitsInput();
        boolean hadOutput = hasOutput();
        if (hadInput || hadOutput) {
            long minReceived = hadInput ? socket.activity.bytesIn.get() + MIN_PROGRESS_BYTES : 0;
            long minSent = hadOutput ? sentBytes() + MIN_PROGRESS_BYTES : Long.MIN_VALUE;
            timer =
                    socket.schedule(
                            TimeUnit.SECONDS.toMillis(STALL_SECONDS),
                            () -> check(minReceived, minSent));
        }
    }

    private void check(long minReceived, long minSent) {
        timer = null;
        ClientQuotas quotas = socket.listener().services().quotas();
        if (awaitsInput()
                && socket.activity.bytesIn.get() < minReceived
                && socket.activity.input.isPoolHalfFull()) {
            disconnect("sending");
        } else if (hasOutput()
                && sentBytes() < minSent
                && quotas.areLargeDeliveriesPaused(socket.listener().protocol().externalName())) {
            disconnect("reading");
            // Frees the unread output before other connections get its share.
            socket.channel().flush().close();
        } else {
            watch();
        }
    }

    /// Cancels the check, which would retain the closed connection and its buffers.
    void stop() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void disconnect(String action) {
        socket.fail(
                new ClientException(
                        ClientErrors.Kind.LIMIT_REACHED,
                        "memory for large messages is low, and the client has stopped %s one for %s s"
                                .formatted(action, STALL_SECONDS)));
    }

    private boolean awaitsInput() {
        return socket.activity.hasLargeInput() && !socket.isReadPaused();
    }

    private boolean hasOutput() {
        return socket.isAuthenticated() && socket.client().hasLargeOutput();
    }

    /// Includes the sent part of the current frame, which only the outbound buffer knows.
    private long sentBytes() {
        ChannelOutboundBuffer buffer = socket.channel().unsafe().outboundBuffer();
        return socket.activity.bytesOut.get()
                - (buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress());
    }
}
