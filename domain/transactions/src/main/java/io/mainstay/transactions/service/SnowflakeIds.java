package io.mainstay.transactions.service;

import io.mainstay.platform.Disk;

import java.util.function.LongSupplier;

/// Generates Snowflake ids: numbers that increase with time and are unique across nodes.
/// Thread-safe.
///
/// ```
/// 0 | Unix time in ms (43 bits) | node (7 bits) | sequence (13 bits)
/// ```
/// The node part is never 0, because stored ids of 0.2.0 have that value. When a millisecond's sequence
/// is exhausted, or the clock is set back, the generator runs ahead of the clock.
final class SnowflakeIds {

    static final int TIME_BITS = 43;
    private static final int SEQUENCE_BITS = 13;
    private static final int NODE_BITS = 7;
    private static final int MAX_NODE = (1 << NODE_BITS) - 1;

    private final LongSupplier wallMs;
    private final long node;
    private final IdReservation reservation;

    // Guarded by this object.
    private long timeMs;
    private int sequence;

    /// @param raftId this node's raft id, starting at 1
    SnowflakeIds(LongSupplier wallMs, int raftId, Disk disk) {
        this.reservation = new IdReservation(disk, wallMs.getAsLong());
        this.timeMs = reservation.firstMs();
        this.wallMs = wallMs;
        this.node = 1L + Math.floorMod(raftId - 1, MAX_NODE);
    }

    /// Extends the reservation if ids were issued near its end. Call it every few seconds. Blocks.
    void reserve() {
        long usedMs;
        synchronized (this) {
            usedMs = timeMs;
        }
        if (usedMs >= reservation.limitMs()) {
            reservation.extend(Math.max(usedMs, wallMs.getAsLong()));
        }
    }

    /// Returns the first of `count` consecutive numbers.
    synchronized long next(int count) {
        long nowMs = Math.min(wallMs.getAsLong(), reservation.limitMs());
        if (nowMs > timeMs || sequence + count > 1 << SEQUENCE_BITS) {
            timeMs = Math.max(nowMs, timeMs + 1);
            sequence = 0;
        }
        long first = (((timeMs << NODE_BITS) | node) << SEQUENCE_BITS) | sequence;
        sequence += count;
        return first;
    }
}
