package io.mainstay.messaging.topic;

import java.util.concurrent.atomic.AtomicLong;

/// Limits the decompressed records that all consumers of topic-backed streams have read but cannot
/// deliver yet. Thread-safe.
final class ReadAheadBudget {

    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();

    ReadAheadBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    boolean tryReserve(long bytes) {
        if (used.addAndGet(bytes) <= maxBytes) {
            return true;
        }
        release(bytes);
        return false;
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
    }
}
