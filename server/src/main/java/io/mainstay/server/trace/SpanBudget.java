package io.mainstay.server.trace;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// Limits the number of pending spans, from their start until they are exported or dropped.
/// Thread-safe.
final class SpanBudget {

    private final int max;
    private final AtomicInteger pending = new AtomicInteger();
    private final LongAdder rejected = new LongAdder();

    SpanBudget(int max) {
        this.max = max;
    }

    /// @return false if the limit is reached, which counts as a rejection
    boolean tryAcquire() {
        if (pending.incrementAndGet() <= max) {
            return true;
        }
        pending.decrementAndGet();
        rejected.increment();
        return false;
    }

    void release(int spans) {
        pending.addAndGet(-spans);
    }

    long rejected() {
        return rejected.sum();
    }
}
