package io.mainstay.bench.coordination;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Detects when the last of many sessions has received a watch event. It uses almost no CPU while
/// the server sends the events, just as clients on other machines would use none of the server's
/// CPU.
///
/// It polls one session until that has its event, then the next, in an order that the server cannot
/// know. It therefore mostly waits until nearly all sessions are notified, and does most of its
/// reading afterwards.
final class WatchEventAwaiter implements AutoCloseable {

    private static final int MAX_EVENT_BYTES = 4_096;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private final List<RawZooKeeperClient> sessions;
    private final ByteBuffer event = ByteBuffer.allocateDirect(MAX_EVENT_BYTES);

    /// @param sessions must have no pending requests, and must not be used elsewhere until this
    ///     object is closed
    WatchEventAwaiter(List<RawZooKeeperClient> sessions) throws IOException {
        this.sessions = new ArrayList<>(sessions);
        Collections.shuffle(this.sessions, new Random(sessions.size()));
        for (RawZooKeeperClient session : sessions) {
            session.channel().configureBlocking(false);
        }
    }

    /// Waits until every session has received its event. Returns the [System#nanoTime] of the last
    /// event that it had to wait for.
    long await() throws IOException {
        long startNanos = System.nanoTime();
        long last = startNanos;
        for (RawZooKeeperClient session : sessions) {
            while (!tryReadEvent(session)) {
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
                last = System.nanoTime();
                if (last - startNanos > TIMEOUT_NANOS) {
                    throw new IOException("Timed out waiting for a session's watch event");
                }
            }
        }
        return last;
    }

    private boolean tryReadEvent(RawZooKeeperClient session) throws IOException {
        int bytes = session.channel().read(event.clear());
        if (bytes < 0) {
            throw new EOFException("Server closed the connection of a watching session");
        }
        if (bytes > 0 && (bytes < Integer.BYTES || event.getInt(0) + Integer.BYTES != bytes)) {
            throw new IOException("Expected exactly one watch event, but received other data");
        }
        return bytes > 0;
    }

    @Override
    public void close() throws IOException {
        for (RawZooKeeperClient session : sessions) {
            session.channel().configureBlocking(true);
        }
    }
}
