package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Accounts for the socket buffers that clients hold, for one server. Only a connection above
/// its allowance is counted, so ordinary traffic does not touch these counters. Thread-safe.
final class ConnectionMemory {

    private static final int UNREAD_DIVISOR = 8;

    private final long directBytes;
    private final MemoryPool login;
    private final MemoryPool held;

    private final TurnQueue turns = new TurnQueue();
    private final AtomicLong ownBytes = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();

    ConnectionMemory(MemoryTree memory) {
        directBytes = memory.jvm().directBytes();
        login = memory.pool(PoolKind.LOGIN_INPUT);
        held = memory.pool(PoolKind.SOCKET_BUFFERS);
    }

    /// Counts input of a connection that has not logged in, unless all such input would exceed its
    /// limit.
    boolean tryAddLoginBytes(long bytes) {
        return login.tryAdd(bytes);
    }

    void releaseLoginBytes(long bytes) {
        login.release(bytes);
    }

    /// The max output that one client may leave unread before its requests are throttled.
    long maxUnreadBytes() {
        return directBytes / UNREAD_DIVISOR;
    }

    /// Records that a connection now holds `after` bytes instead of `before`.
    void updateHeld(long before, long after) {
        if (before != after) {
            ownBytes.addAndGet(after - before);
            holders.addAndGet(Long.signum(after) - Long.signum(before));
        }
    }

    /// Whether a connection with `bytes` holds at least this server's average.
    boolean isAboveAverage(long bytes) {
        return bytes >= ownBytes.get() / Math.max(1, holders.get());
    }

    /// Returns the pool for incomplete input and unread output, which all servers share.
    MemoryPool held() {
        return held;
    }

    /// Returns the queue in which connections wait for their turn while that pool is full.
    TurnQueue turns() {
        return turns;
    }
}
