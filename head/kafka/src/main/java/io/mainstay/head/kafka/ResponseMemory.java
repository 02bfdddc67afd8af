package io.mainstay.head.kafka;

import java.util.concurrent.atomic.AtomicLong;

/// Bytes of records that clients asked for and have not taken yet, of all connections together. They are in the heap, and thousands of clients on slow lines may read at once:
/// the more there are, the fewer records an answer has. Any thread.
final class ResponseMemory {

    /// Of one answer. A client that wants more asks again.
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    private static final int MIN_RESPONSE_BYTES = 64 << 10;

    /// An answer may have this part of what is left.
    private static final int FREE_SPACE_DIVISOR = 8;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    /// @param maxBytes of all answers, as a rule: each may have [#MIN_RESPONSE_BYTES] all the same,
    ///     and one batch of records however large it is
    ResponseMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Begins to read records for an answer.
    ///
    /// @param requested bytes
    /// @return how many it may have, to be given back by [#release]
    int reserve(int requested) {
        long limit = Math.clamp((maxBytes - bytes.get()) / FREE_SPACE_DIVISOR, MIN_RESPONSE_BYTES, MAX_RESPONSE_BYTES);
        int granted = (int) Math.clamp(requested, 0, limit);
        bytes.addAndGet(granted);
        return granted;
    }

    /// An answer of that size waits for its client.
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
