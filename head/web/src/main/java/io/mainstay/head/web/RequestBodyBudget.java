package io.mainstay.head.web;

import java.util.concurrent.atomic.AtomicLong;

/// Bounds the bytes of all request bodies that are still arriving. Thread-safe.
///
/// A body's own bytes do not count against it, so a single body may be larger than the budget.
/// Small bodies have half as much again, so that large ones cannot crowd them out.
final class RequestBodyBudget {

    /// The budget of all ports.
    static final RequestBodyBudget SHARED =
            new RequestBodyBudget(Runtime.getRuntime().maxMemory() / 8);

    private static final int SMALL_BODY_BYTES = 8 << 10;

    private final AtomicLong totalBytes = new AtomicLong();
    private final long maxBytes;

    RequestBodyBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Reserves `bytes` for a body that already holds `heldBytes`, if there is room.
    boolean tryReserve(int heldBytes, int bytes) {
        long limit = heldBytes + bytes <= SMALL_BODY_BYTES ? maxBytes + maxBytes / 2 : maxBytes;
        if (totalBytes.getAndAdd(bytes) - heldBytes > limit) {
            release(bytes);
            return false;
        }
        return true;
    }

    void release(int bytes) {
        totalBytes.addAndGet(-bytes);
    }

    long totalBytes() {
        return totalBytes.get();
    }

    long maxBytes() {
        return maxBytes;
    }
}
