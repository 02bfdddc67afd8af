package io.mainstay.head.kafka;

import java.util.concurrent.atomic.AtomicLong;

/// Tracks the record bytes in fetch responses that clients have not read yet, across all
/// connections. These bytes are on the heap, and thousands of slow clients may fetch at once. The
/// more memory is in use, the smaller each new response gets. Thread-safe.
final class ResponseMemory {

    /// Limit of one response. A client that wants more fetches again.
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    private static final int MIN_RESPONSE_BYTES = 64 << 10;

    /// One response may use this fraction (1/n) of the free space.
    private static final int FREE_SPACE_DIVISOR = 8;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    /// @param maxBytes a soft limit for all responses; each may still have [#MIN_RESPONSE_BYTES],
    ///     and one record batch of any size
    ResponseMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Reserves memory before reading the records of a response.
    ///
    /// @param requested the bytes that the client requested
    /// @return the bytes granted, which the caller must return with [#release]
    int reserve(int requested) {
        long limit =
                Math.clamp(
                        (maxBytes - bytes.get()) / FREE_SPACE_DIVISOR,
                        MIN_RESPONSE_BYTES,
                        MAX_RESPONSE_BYTES);
        int granted = (int) Math.clamp(requested, 0, limit);
        bytes.addAndGet(granted);
        return granted;
    }

    /// Counts a response of this size that waits for its client to read it.
    void add(long size) {
        bytes.addAndGet(size);
    }

    void release(long size) {
        bytes.addAndGet(-size);
    }

    long bytes() {
        return bytes.get();
    }
}
