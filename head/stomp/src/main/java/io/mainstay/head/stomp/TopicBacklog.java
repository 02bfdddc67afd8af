package io.mainstay.head.stomp;

import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Holds a connection's fan-out messages while its socket is full. The fan-out never waits, so a client that falls too far behind is disconnected, and thus knows that it has missed messages.
final class TopicBacklog {
    private static final long MAX_BYTES = 32L << 20;

    private static final int ENTRY_OVERHEAD_BYTES = 128;

    /// Each socket gets its own copy of a message, so larger ones are written to a limited number at a time.
    private static final int LARGE_MESSAGE_BYTES = 64 << 10;

    /// The time that a client has to read a large message while others wait for that memory.
    private static final long COPY_TIMEOUT_SECONDS = 15;

    private static final long RETRY_MS = 20;

    private record Entry(StompSubscription subscription, StoredMessage message, int bytes) {}

    private final StompConnection connection;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);
    private long bytes;

    /// The size of the large message that the socket is sending, or 0.
    private int copyBytes;

    private @Nullable Future<?> copyTimer;
    private boolean retryScheduled;

    TopicBacklog(StompConnection connection) {
        this.connection = connection;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    void offer(StompSubscription subscription, StoredMessage message) {
        if (connection.isClosing()) {
            return;
        }
        if (entries.isEmpty() && tryReserve(message)) {
            subscription.writeFromFanout(message);
        } else if (isFull()) {
            disconnect();
        } else {
            Entry entry =
                    new Entry(
                            subscription,
                            message,
                            message.bytes().remaining() + ENTRY_OVERHEAD_BYTES);
            entries.add(entry);
            count(entry.bytes);
        }
    }

    /// At the node's limit, only a connection above its equal share is closed.
    private boolean isFull() {
        StompMetrics node = connection.head.metrics();
        return bytes > MAX_BYTES
                || (node.backlog.isFull()
                        && bytes > node.backlog.limitBytes() / Math.max(1, node.backlogs.get()));
    }

    /// Returns whether the message may be written now. Otherwise [#drain] is called later.
    private boolean tryReserve(StoredMessage message) {
        if (!connection.channel().isWritable() && !connection.channel().flush().isWritable()) {
            return false;
        }
        releaseCopy();
        int size = message.bytes().remaining();
        if (size <= LARGE_MESSAGE_BYTES) {
            return true;
        }
        if (connection.head.metrics().copies.addUnlessFull(size)) {
            copyBytes = size;
            copyTimer =
                    connection
                            .channel()
                            .eventLoop()
                            .scheduleWithFixedDelay(
                                    this::onCopyTimeout,
                                    COPY_TIMEOUT_SECONDS,
                                    COPY_TIMEOUT_SECONDS,
                                    TimeUnit.SECONDS);
            return true;
        }
        if (!retryScheduled) {
            retryScheduled = true;
            connection
                    .channel()
                    .eventLoop()
                    .schedule(
                            () -> {
                                retryScheduled = false;
                                connection.scheduleFlush();
                            },
                            RETRY_MS,
                            TimeUnit.MILLISECONDS);
        }
        return false;
    }

    private void onCopyTimeout() {
        if (connection.head.metrics().copies.isFull()) {
            disconnect();
            connection.channel().close();
        }
    }

    private void disconnect() {
        connection.head.metrics().slowSubscribers.increment();
        connection.fail(
                StompErrors.limitReached(
                        "the client has not read %s bytes of topic messages; with ack:client they would wait in a queue"
                                .formatted(bytes + copyBytes)),
                null);
    }

    private void releaseCopy() {
        if (copyTimer != null) {
            copyTimer.cancel(false);
            copyTimer = null;
            connection.head.metrics().copies.release(copyBytes);
            copyBytes = 0;
        }
    }

    void drain() {
        while (entries.peek() instanceof Entry entry
                && tryReserve(entry.message)
                && entries.poll() != null) {
            count(-entry.bytes);
            entry.subscription.writeFromFanout(entry.message);
        }
        if (connection.channel().isWritable()) {
            releaseCopy();
        }
    }

    void clear() {
        releaseCopy();
        entries.clear();
        count(-bytes);
    }

    private void count(long delta) {
        StompMetrics node = connection.head.metrics();
        node.backlogs.addAndGet(Long.signum(bytes + delta) - Long.signum(bytes));
        node.backlog.add(delta);
        bytes += delta;
    }
}
