package io.mainstay.head.messaging;

import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

/// Closes a connection that stalls within a large message while the node's memory for such messages
/// is short. Otherwise a few stalled clients would block all others. Confined to the event loop.
final class LargeMessageWatchdog {
    private static final long CHECK_MS = 1_000;

    private final MessagingConnection connection;
    private @Nullable Future<?> timer;

    LargeMessageWatchdog(MessagingConnection connection) {
        this.connection = connection;
    }

    /// The transfer in one direction.
    ///
    /// @param bytes the total at the last progress
    private record Progress(long bytes, int stalledSeconds) {
        Progress next(boolean isExpected, long nowBytes, StallLimit limit) {
            return !isExpected || nowBytes - bytes >= limit.minBytes()
                    ? new Progress(nowBytes, 0)
                    : new Progress(bytes, stalledSeconds + 1);
        }
    }

    /// Starts the checks if the connection holds a large message.
    void watch() {
        if (timer == null && !connection.isClosing() && holdsLargeMessage()) {
            scheduleCheck(new Progress(receivedBytes(), 0), new Progress(sentBytes(), 0));
        }
    }

    private boolean holdsLargeMessage() {
        return connection.awaitsLargeInput() || connection.hasLargeOutput();
    }

    private void scheduleCheck(Progress input, Progress output) {
        timer = connection.schedule(CHECK_MS, () -> check(input, output));
    }

    private void check(Progress lastInput, Progress lastOutput) {
        timer = null;
        StallLimit limit = connection.stallLimit();
        Progress input = lastInput.next(connection.awaitsLargeInput(), receivedBytes(), limit);
        Progress output = lastOutput.next(connection.hasLargeOutput(), sentBytes(), limit);
        if (input.stalledSeconds >= limit.seconds() && connection.isLargeInputPoolHalfFull()) {
            disconnect("sending");
        } else if (output.stalledSeconds >= limit.seconds() && areLargeDeliveriesPaused()) {
            disconnect("reading");
            // Frees the unread output before other connections get its share.
            connection.channel().flush().close();
        } else if (holdsLargeMessage()) {
            scheduleCheck(input, output);
        }
    }

    private boolean areLargeDeliveriesPaused() {
        MessagingListener listener = connection.listener();
        return listener.services()
                .quotas()
                .areLargeDeliveriesPaused(listener.protocol().externalName());
    }

    /// Cancels the check, which would retain the closed connection and its buffers.
    void stop() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void disconnect(String action) {
        connection.fail(
                new ClientException(
                        ClientErrors.Kind.LIMIT_REACHED,
                        "memory for large messages is low, and the client has stopped %s one for %s s"
                                .formatted(action, connection.stallLimit().seconds())));
    }

    private long receivedBytes() {
        return connection.activity.bytesIn.get();
    }

    /// Includes the sent part of the current frame, which only the outbound buffer knows.
    private long sentBytes() {
        ChannelOutboundBuffer buffer = connection.channel().unsafe().outboundBuffer();
        return connection.activity.bytesOut.get()
                - (buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress());
    }
}
