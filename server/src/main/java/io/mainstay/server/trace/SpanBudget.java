package io.mainstay.server.trace;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// How many spans there may be, from their begin until the collector has them or they are given up. Thread-safe.
final class SpanBudget {

    private final int max;
    private final AtomicInteger pending = new AtomicInteger();
    private final LongAdder rejected = new LongAdder();

    SpanBudget(int max) {
        this.max = max;
    }

    /// @return false if there are too many: that is counted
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
