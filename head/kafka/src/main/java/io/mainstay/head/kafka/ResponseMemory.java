package io.mainstay.head.kafka;

import io.mainstay.common.memory.MemoryPool;

/// Tracks the record bytes in fetch responses that clients have not read yet, across all
/// connections. These bytes are on the heap, and thousands of slow clients may fetch at once. The
/// more memory is in use, the smaller each new response gets. Thread-safe.
final class ResponseMemory {

    /// Limit of one response. A client that wants more fetches again.
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    private static final int MIN_RESPONSE_BYTES = 64 << 10;

    /// One response may use this fraction (1/n) of the free space.
    private static final int FREE_SPACE_DIVISOR = 8;

    private final MemoryPool pool;

    /// @param pool its limit is soft: each response may still have [#MIN_RESPONSE_BYTES],
    ///     and one record batch of any size
    ResponseMemory(MemoryPool pool) {
        this.pool = pool;
    }

    /// Reserves memory before reading the records of a response.
    ///
    /// @param requested the bytes that the client requested
    /// @return the bytes granted, which the caller must return with [#release]
    int reserve(int requested) {
        long limit =
                Math.clamp(
                        (pool.limitBytes() - pool.usedBytes()) / FREE_SPACE_DIVISOR,
                        MIN_RESPONSE_BYTES,
                        MAX_RESPONSE_BYTES);
        int granted = (int) Math.clamp(requested, 0, limit);
        pool.add(granted);
        return granted;
    }

    /// Counts a response of this size that waits for its client to read it.
    void add(long size) {
        pool.add(size);
    }

    void release(long size) {
        pool.release(size);
    }

    long bytes() {
        return pool.usedBytes();
    }
}
