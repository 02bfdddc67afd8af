package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.SignedRequest;
import io.mainstay.platform.Clock;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/// The buckets of this node's rate limits. Thread-safe, without locks.
///
/// A bucket is one number: the moment at which it will be full again. So one that is full needs no memory, and is forgotten.
public final class LocalRateLimiter {

    /// Keys beyond share one bucket: strangers choose them, memory is ours.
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

    /// @param remaining whole tokens after this call
    /// @param waitMs until there are enough; 0 if there were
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

    /// Takes tokens if there are enough.
    ///
    /// @param rate tokens that come each second
    /// @param burst what fits in
    Decision takeTokens(String key, double rate, long burst, long tokens) {
        long now = clock.nanoTime();
        if ((callCount.incrementAndGet() & (CLEANUP_INTERVAL - 1)) == 0) {
            fullAtNanos.values().removeIf(fullAt -> fullAt.get() - now <= 0);
        }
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

    /// Counts one more request if there were fewer than `max` in the last `windowMs`. Those of the
    /// part of the window before the last full one are taken as evenly spread.
    ///
    /// @return `waitMs`: until there may be more; 0 if there are some left
    Decision countInWindow(String key, long max, long windowMs) {
        long now = clock.nanoTime();
        if ((callCount.incrementAndGet() & (CLEANUP_INTERVAL - 1)) == 0) {
            windows.values().removeIf(window -> window.isExpired(now));
        }
        String tableKey = boundedKey(key, windows);
        return windows.computeIfAbsent(tableKey, _ -> new SlidingWindow(windowMs * 1_000_000, now))
                .tryCount(max, now);
    }

    /// The place of one more request in a line that moves on evenly.
    ///
    /// @param rate requests a second
    /// @param maxWaiting that may wait
    /// @return milliseconds until its turn; -1: too many wait
    long reserveSlot(String key, long rate, long maxWaiting) {
        long now = clock.nanoTime();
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

    /// Requests of this window and of the one before.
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
            long waitMs = remaining > 0 ? 0 : (long) ((1 - elapsedFraction) * nanos / 1_000_000) + 1;
            return new Decision(allowed, Math.max(0, remaining), waitMs);
        }
    }
}
