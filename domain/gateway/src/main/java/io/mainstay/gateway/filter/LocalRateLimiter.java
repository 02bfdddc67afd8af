package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.SignedRequest;
import io.mainstay.platform.Clock;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/// Holds this node's rate limit state: token buckets, sliding windows and leaky buckets.
/// Thread-safe; the buckets are lock-free.
///
/// A bucket is a single number: the time at which it will be full again. A full bucket therefore
/// needs no memory and is evicted.
public final class LocalRateLimiter {

    /// Further keys share one bucket. Untrusted clients choose the keys, so memory must be bounded.
    private static final int MAX_KEYS = 500_000;

    private static final int MAX_KEY_CHARS = 100;
    private static final int CLEANUP_INTERVAL = 1 << 16;

    private final Clock clock;
    private final ConcurrentMap<String, AtomicLong> fullAtNanos = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, SlidingWindow> windows = new ConcurrentHashMap<>();
    private final AtomicLong callCount = new AtomicLong();

    public LocalRateLimiter(Clock clock) {
        this.clock = clock;
    }

    /// @param remaining the whole tokens left after this call
    /// @param waitMs the time until enough tokens are available; 0 if the call was allowed
    record Decision(boolean allowed, long remaining, long waitMs) {}

    /// Returns the key to count under. Clients choose keys, so their length and number are bounded;
    /// a known caller keeps its own count when the table is full.
    private static String boundedKey(String key, ConcurrentMap<String, ?> table) {
        String shortKey =
                key.length() <= MAX_KEY_CHARS
                        ? key
                        : SignedRequest.digest(key.getBytes(StandardCharsets.UTF_8));
        return table.size() < MAX_KEYS || table.containsKey(shortKey) ? shortKey : "";
    }

    /// Evicts idle keys from both tables, once in [#CLEANUP_INTERVAL] calls.
    private void evictPeriodically(long now) {
        if ((callCount.incrementAndGet() & (CLEANUP_INTERVAL - 1)) == 0) {
            fullAtNanos.values().removeIf(fullAt -> fullAt.get() - now <= 0);
            windows.values().removeIf(window -> window.isExpired(now));
        }
    }

    /// Takes tokens from a token bucket if it has enough.
    ///
    /// @param rate the refill rate in tokens per second
    /// @param burst the capacity of the bucket
    Decision takeTokens(String key, double rate, long burst, long tokens) {
        long now = clock.nanoTime();
        evictPeriodically(now);
        String tableKey = boundedKey(key, fullAtNanos);
        AtomicLong bucket = fullAtNanos.computeIfAbsent(tableKey, _ -> new AtomicLong(now));
        double nanosPerToken = 1e9 / rate;
        long needed = (long) (tokens * nanosPerToken);
        long capacityNanos = (long) (burst * nanosPerToken);
        while (true) {
            long fullAt = bucket.get();
            long begin = fullAt - now < 0 ? now : fullAt;
            long missing = begin + needed - now - capacityNanos;
            if (missing > 0) {
                return new Decision(
                        false,
                        (long) ((capacityNanos - (begin - now)) / nanosPerToken),
                        missing / 1_000_000 + 1);
            }
            if (bucket.compareAndSet(fullAt, begin + needed)) {
                return new Decision(true, (long) (-missing / nanosPerToken + 1e-6), 0);
            }
        }
    }

    /// Counts a request if fewer than `max` were counted in the last `windowMs`. The requests of
    /// the previous fixed window are assumed to be evenly spread.
    ///
    /// @return a decision whose `waitMs` is the time until more requests are allowed, or 0 if some
    ///     remain
    Decision countInWindow(String key, long max, long windowMs) {
        long now = clock.nanoTime();
        evictPeriodically(now);
        String tableKey = boundedKey(key, windows);
        return windows.computeIfAbsent(tableKey, _ -> new SlidingWindow(windowMs * 1_000_000, now))
                .tryCount(max, now);
    }

    /// Reserves a slot for a request in a leaky bucket.
    ///
    /// @param rate the requests per second
    /// @param maxWaiting the maximum number of waiting requests
    /// @return the milliseconds until the slot is due, or -1 if too many requests are waiting
    long reserveSlot(String key, long rate, long maxWaiting) {
        long now = clock.nanoTime();
        evictPeriodically(now);
        long intervalNanos = 1_000_000_000 / rate;
        AtomicLong nextSlotNanos =
                fullAtNanos.computeIfAbsent(boundedKey(key, fullAtNanos), _ -> new AtomicLong(now));
        while (true) {
            long next = nextSlotNanos.get();
            long begin = next - now < 0 ? now : next;
            if (begin - now > maxWaiting * intervalNanos) {
                return -1;
            }
            if (nextSlotNanos.compareAndSet(next, begin + intervalNanos)) {
                return (begin - now + 999_999) / 1_000_000;
            }
        }
    }

    /// The request counts of the current and the previous fixed window.
    private static final class SlidingWindow {
        private final long nanos;
        private long beginNanos;
        private long previousCount;
        private long count;

        SlidingWindow(long nanos, long now) {
            this.nanos = nanos;
            this.beginNanos = now;
        }

        synchronized boolean isExpired(long now) {
            return now - beginNanos > 2 * nanos;
        }

        synchronized Decision tryCount(long max, long now) {
            long elapsedWindows = (now - beginNanos) / nanos;
            if (elapsedWindows > 0) {
                previousCount = elapsedWindows == 1 ? count : 0;
                count = 0;
                beginNanos += elapsedWindows * nanos;
            }
            double elapsedFraction = (double) (now - beginNanos) / nanos;
            long sum = count + (long) Math.ceil(previousCount * (1 - elapsedFraction));
            boolean allowed = sum < max;
            count += allowed ? 1 : 0;
            long remaining = max - sum - (allowed ? 1 : 0);
            long waitMs =
                    remaining > 0 ? 0 : (long) ((1 - elapsedFraction) * nanos / 1_000_000) + 1;
            return new Decision(allowed, Math.max(0, remaining), waitMs);
        }
    }
}
