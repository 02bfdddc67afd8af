package io.mainstay.messaging.queue.state;

import io.mainstay.common.memory.MemoryPool;

/// Accounts for the heap that all queues of a node use: index blocks, and messages read ahead from
/// disk. Updated per block and per message read, never per published message. Thread-safe.
///
/// The higher the usage, the less each queue keeps in the heap. What a replica keeps there is not
/// replicated state.
public final class QueueMemory {

    /// A budget without a limit.
    static final QueueMemory UNBOUNDED = new QueueMemory(MemoryPool.withLimit(Long.MAX_VALUE / 4));

    private final MemoryPool pool;

    /// The heap usage relative to the budget.
    public enum Pressure {
        /// Within the budget: each queue may keep a few blocks.
        NORMAL,
        /// Above the budget: each queue keeps only its newest blocks.
        HIGH,
        /// Above twice the budget: each queue keeps almost nothing.
        CRITICAL
    }

    /// @param pool its limit is the heap that queues may use before they keep less
    public QueueMemory(MemoryPool pool) {
        this.pool = pool;
    }

    public void add(long bytes) {
        pool.add(bytes);
    }

    public Pressure pressure() {
        long current = pool.usedBytes();
        long budgetBytes = pool.limitBytes();
        if (current <= budgetBytes) {
            return Pressure.NORMAL;
        }
        return current <= 2 * budgetBytes ? Pressure.HIGH : Pressure.CRITICAL;
    }

    /// Returns the number by which the size of a read-ahead is divided.
    public int readAheadDivisor() {
        return switch (pressure()) {
            case NORMAL -> 1;
            case HIGH -> 8;
            case CRITICAL -> 128;
        };
    }

    /// Returns the size of the loaded messages that may wait for a stalled consumer.
    public long maxWaitingBytes() {
        return switch (pressure()) {
            case NORMAL -> Long.MAX_VALUE;
            case HIGH -> 64 << 10;
            case CRITICAL -> 8 << 10;
        };
    }

    /// Returns the bytes currently in use.
    public long used() {
        return pool.usedBytes();
    }
}
