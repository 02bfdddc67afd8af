package io.mainstay.keyspace.service;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the heap that all clients of a node hold for one purpose. Thread-safe.
final class HeapShare {
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    HeapShare(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    boolean isFull() {
        return usedBytes.get() >= maxBytes;
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }
}
