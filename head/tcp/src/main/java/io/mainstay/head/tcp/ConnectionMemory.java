package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolBalancer;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.common.memory.TurnQueue;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Accounts for the socket buffers that clients hold, for one server. Only a connection that
/// holds more than a few KiB is counted, so small requests do not touch these counters. Thread-safe.
final class ConnectionMemory {

    private static final int UNREAD_DIVISOR = 8;

    /// The pool may exceed its limit by this part of the direct memory, for connections that wait.
    private static final int EXCESS_DIVISOR = 8;

    private static final long MIN_EXCESS_BYTES = 16 << 20;

    private final long directBytes;
    private final PoolBalancer pools;
    private final MemoryPool login;
    private final MemoryPool allHeld;
    private final MemoryPool held;
    private final ResponseScheduler responses;

    private final TurnQueue turns = new TurnQueue();
    private final AtomicLong ownBytes = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();

    ConnectionMemory(MemoryTree memory, String protocol) {
        directBytes = memory.jvm().directBytes();
        pools = memory.pools();
        login = memory.pool(PoolKind.LOGIN_INPUT).partOf(protocol);
        allHeld = memory.pool(PoolKind.SOCKET_BUFFERS);
        held = allHeld.partOf(protocol);
        responses = new ResponseScheduler(held);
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

    /// Returns this protocol's part of the pool for incomplete input and unread output.
    MemoryPool held() {
        return held;
    }

    ResponseScheduler responses() {
        return responses;
    }

    /// Whether the pool is so far above its limit that no connection may add input out of turn.
    boolean isExhausted() {
        return exceedsLimit(1);
    }

    /// Whether the pool is halfway between full and [exhausted][#isExhausted].
    boolean isCrowded() {
        return exceedsLimit(0.5);
    }

    private boolean exceedsLimit(double partOfExcess) {
        long limitBytes = held.limitBytes();
        double share = (double) limitBytes / allHeld.limitBytes();
        return held.usedBytes()
                > limitBytes
                        + partOfExcess
                                * share
                                * Math.max(MIN_EXCESS_BYTES, directBytes / EXCESS_DIVISOR);
    }

    /// Returns the queue in which connections wait for their turn while that pool is full.
    TurnQueue turns() {
        return turns;
    }

    /// Whether a connection that has this server's turn also needs that of the node.
    boolean requiresNodeTurn() {
        return pools.isDirectShort();
    }

    TurnQueue nodeTurns() {
        return pools.directTurns();
    }
}
