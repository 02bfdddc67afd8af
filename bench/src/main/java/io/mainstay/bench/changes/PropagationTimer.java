package io.mainstay.bench.changes;

import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// One change that is waited for: an instance that comes or goes. Subscribers report, each counts once.
public final class PropagationTimer {

    private final String id;
    private final boolean added;
    private final BitSet seenBy = new BitSet();
    private final CountDownLatch remaining;
    private long firstSeenNanos;
    private long lastSeenNanos;

    /// @param id of the instance
    /// @param added false: it goes
    PropagationTimer(String id, boolean added, int subscribers) {
        this.id = id;
        this.added = added;
        this.remaining = new CountDownLatch(subscribers);
    }

    String id() {
        return id;
    }

    /// `subscriber` knows at this moment that `changedId` is there, or is not.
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

    /// Whether all have seen it by then.
    boolean await(long nanos) throws InterruptedException {
        return remaining.await(nanos, TimeUnit.NANOSECONDS);
    }

    /// Monotonic nanoseconds at which the first subscriber knew; after [#await].
    synchronized long firstSeenNanos() {
        return firstSeenNanos;
    }

    synchronized long lastSeenNanos() {
        return lastSeenNanos;
    }
}
