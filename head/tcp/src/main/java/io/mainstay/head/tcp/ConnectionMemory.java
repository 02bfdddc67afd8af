package io.mainstay.head.tcp;

import io.netty.util.internal.PlatformDependent;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Accounts for the socket buffers that clients hold, across all protocols. Only a connection above
/// its allowance is counted, so ordinary traffic does not touch these counters. Thread-safe.
final class ConnectionMemory {

    /// The JVM has one limit for direct memory, so all of its servers share one instance.
    static final ConnectionMemory PROCESS =
            new ConnectionMemory(PlatformDependent.maxDirectMemory());

    private static final int LOGIN_DIVISOR = 16;
    private static final int UNREAD_DIVISOR = 8;

    /// Well below the watermark of the memory alarm.
    private static final int HELD_DIVISOR = 2;

    private final long directBytes;
    private final AtomicLong loginBytes = new AtomicLong();
    private final AtomicLong heldBytes = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();

    /// @param directBytes the limit for direct memory
    ConnectionMemory(long directBytes) {
        this.directBytes = directBytes;
    }

    /// Counts input of a connection that has not logged in, unless all such input would exceed its
    /// limit.
    boolean tryAddLoginBytes(long bytes) {
        boolean fits = loginBytes.addAndGet(bytes) <= directBytes / LOGIN_DIVISOR;
        if (!fits) {
            releaseLoginBytes(bytes);
        }
        return fits;
    }

    void releaseLoginBytes(long bytes) {
        loginBytes.addAndGet(-bytes);
    }

    /// The max output that one client may leave unread before its requests are throttled.
    long maxUnreadBytes() {
        return directBytes / UNREAD_DIVISOR;
    }

    /// Records that a connection now holds `after` bytes instead of `before`.
    void updateHeld(long before, long after) {
        if (before != after) {
            heldBytes.addAndGet(after - before);
            holders.addAndGet(Long.signum(after) - Long.signum(before));
        }
    }

    /// Whether memory is short, and a connection with `bytes` holds at least the average.
    boolean isExcessive(long bytes) {
        long total = heldBytes.get();
        return total > directBytes / HELD_DIVISOR && bytes >= total / Math.max(1, holders.get());
    }
}
