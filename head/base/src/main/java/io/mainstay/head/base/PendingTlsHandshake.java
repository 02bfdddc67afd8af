package io.mainstay.head.base;

import io.mainstay.common.memory.HeapLimit;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Counts a TLS handshake against a limit that all client ports share. A client can make one hold
/// 64 KiB. At the limit, a new handshake replaces only a slow one, so that those of a burst do not
/// abort each other. Thread-safe.
public final class PendingTlsHandshake implements ConnectionLimiter.Connection {
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final ConnectionLimiter PENDING =
            new ConnectionLimiter("pending TLS", HeapLimit.TLS_HANDSHAKES.value());

    private final LongSupplier nanoTime;
    private final Runnable close;
    private final long startNanos;

    private PendingTlsHandshake(LongSupplier nanoTime, Runnable close) {
        this.nanoTime = nanoTime;
        this.close = close;
        this.startNanos = nanoTime.getAsLong();
    }

    /// Starts counting, or closes the connection if there is no room.
    ///
    /// @param close closes the connection, on any thread
    public static PendingTlsHandshake begin(int port, LongSupplier nanoTime, Runnable close) {
        PendingTlsHandshake handshake = new PendingTlsHandshake(nanoTime, close);
        if (!PENDING.admit(handshake, port, false)) {
            close.run();
        }
        return handshake;
    }

    /// Call it when the handshake is done, and when the connection closes. Idempotent.
    public void end() {
        PENDING.release(this);
    }

    @Override
    public boolean isIdle() {
        return nanoTime.getAsLong() - startNanos > SLOW_NANOS;
    }

    @Override
    public void close() {
        close.run();
    }
}
