package io.mainstay.bench.changes;

import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Times the propagation of one change: an instance that is added or removed. Subscribers report to
/// it, and each is counted once.
public final class PropagationTimer {

    private final String id;
    private final boolean added;
    private final BitSet seenBy = new BitSet();
    private final CountDownLatch remaining;
    private long firstSeenNanos;
    private long lastSeenNanos;

    /// @param id the instance id
    /// @param added true if the instance is added, false if it is removed
    PropagationTimer(String id, boolean added, int subscribers) {
        this.id = id;
        this.added = added;
        this.remaining = new CountDownLatch(subscribers);
    }

    String id() {
        return id;
    }

    /// Records that `subscriber` now sees the instance `changedId` as present or absent.
    void report(int subscriber, String changedId, boolean present) {
        if (present != added || !changedId.equals(id)) {
            return;
        }
        long now = System.nanoTime();
        synchronized (this) {
            if (seenBy.get(subscriber)) {
                return;
            }
            seenBy.set(subscriber);
            if (seenBy.cardinality() == 1) {
                firstSeenNanos = now;
            }
            lastSeenNanos = now;
        }
        remaining.countDown();
    }

    /// Waits up to `nanos` and returns whether all subscribers have seen the change.
    boolean await(long nanos) throws InterruptedException {
        return remaining.await(nanos, TimeUnit.NANOSECONDS);
    }

    /// Returns the monotonic time at which the first subscriber saw the change. Call after
    /// [#await].
    synchronized long firstSeenNanos() {
        return firstSeenNanos;
    }

    synchronized long lastSeenNanos() {
        return lastSeenNanos;
    }
}
