package io.mainstay.client.lock;

import java.util.Optional;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;

/// A request that releases a lock, and the time at which it is due.
///
/// @param isRepeated whether an acquire request of this holder had no definite response. A paused
///     node can still grant it, so the release is repeated although a node has confirmed it
record PendingRelease(String path, boolean isRepeated, long firstNanos, long dueNanos)
        implements Delayed {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_AGE_NANOS = TimeUnit.DAYS.toNanos(7);

    static PendingRelease dueNow(String path, boolean isRepeated) {
        long now = System.nanoTime();
        return new PendingRelease(path, isRepeated, now, now);
    }

    /// Returns the request that follows a confirmation. The interval is a quarter of the age, which
    /// makes about 60 requests in all.
    Optional<PendingRelease> repetition() {
        long now = System.nanoTime();
        long ageNanos = now - firstNanos;
        return isRepeated && ageNanos < MAX_AGE_NANOS
                ? Optional.of(
                        new PendingRelease(
                                path,
                                true,
                                firstNanos,
                                now + Math.max(MIN_INTERVAL_NANOS, ageNanos / 4)))
                : Optional.empty();
    }

    @Override
    public long getDelay(TimeUnit unit) {
        return unit.convert(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.signum(dueNanos - ((PendingRelease) other).dueNanos);
    }
}
