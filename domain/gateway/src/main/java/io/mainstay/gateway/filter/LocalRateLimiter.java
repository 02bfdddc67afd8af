package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.SignedRequest;
import io.mainstay.gateway.filter.RateLimit.LeakyBucket;
import io.mainstay.gateway.filter.RateLimit.SlidingWindow;
import io.mainstay.gateway.filter.RateLimit.TokenBucket;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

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
    private final ConcurrentMap<String, WindowCounts> windows = new ConcurrentHashMap<>();
    private final AtomicLong callCount = new AtomicLong();

    public LocalRateLimiter(Clock clock) {
        this.clock = clock;
    }

    /// @param remaining the whole tokens or requests left after this call
    /// @param waitMs the time until more requests are allowed, or 0 if they are now. For a leaky
    ///     bucket, the time until the request's slot is due
    public record Decision(boolean allowed, long remaining, long waitMs) {}

    /// How much of a limit is used, independent of any node's clock.
    ///
    /// @param nanos the time until a bucket is full again, or since the current window began
    public record Usage(long nanos, long previousCount, long count) {
        public static final Usage NONE = new Usage(0, 0, 0);
    }

    /// Bounds the length of a key, which clients choose. Idempotent.
    public static String shortKey(String key) {
        return key.length() <= MAX_KEY_CHARS
                ? key
                : SignedRequest.digest(key.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the key to count under. A known caller keeps its own count when the table is full.
    private static String boundedKey(String key, ConcurrentMap<String, ?> table) {
        String shortKey = shortKey(key);
        return table.size() < MAX_KEYS || table.containsKey(shortKey) ? shortKey : "";
    }

    /// Returns the current time, and evicts idle keys once in [#CLEANUP_INTERVAL] calls.
    private long beginCall() {
        long now = clock.nanoTime();
        if ((callCount.incrementAndGet() & (CLEANUP_INTERVAL - 1)) == 0) {
            fullAtNanos.values().removeIf(fullAt -> fullAt.get() - now <= 0);
            windows.values().removeIf(window -> window.isExpired(now));
        }
        return now;
    }

    private AtomicLong bucket(String key, long now) {
        return fullAtNanos.computeIfAbsent(boundedKey(key, fullAtNanos), _ -> new AtomicLong(now));
    }

    private WindowCounts window(String key, SlidingWindow limit, long now) {
        return windows.computeIfAbsent(
                boundedKey(key, windows), _ -> new WindowCounts(limit.windowMs() * 1_000_000, now));
    }

    /// Counts a request if the limit allows it.
    public Decision take(String key, RateLimit limit) {
        return decide(key, limit, true);
    }

    /// Like [#take], but counts nothing.
    public Decision peek(String key, RateLimit limit) {
        return decide(key, limit, false);
    }

    private Decision decide(String key, RateLimit limit, boolean counts) {
        long now = beginCall();
        return switch (limit) {
            case TokenBucket tokens -> takeTokens(bucket(key, now), tokens, now, counts);
            case LeakyBucket slots -> reserveSlot(bucket(key, now), slots, now, counts);
            case SlidingWindow window ->
                    window(key, window, now).tryCount(window.maxRequests(), now, counts);
        };
    }

    private static Decision takeTokens(
            AtomicLong bucket, TokenBucket limit, long now, boolean counts) {
        double nanosPerToken = 1e9 / limit.rate();
        long needed = (long) (limit.tokens() * nanosPerToken);
        long capacityNanos = (long) (limit.burst() * nanosPerToken);
        while (true) {
            long fullAt = bucket.get();
            long begin = fullAt - now < 0 ? now : fullAt;
            long missing = begin + needed - now - capacityNanos;
            if (missing > 0) {
                return new Decision(
                        false,
                        Math.max(0, (long) ((capacityNanos - (begin - now)) / nanosPerToken)),
                        missing / 1_000_000 + 1);
            }
            if (!counts || bucket.compareAndSet(fullAt, begin + needed)) {
                return new Decision(true, (long) (-missing / nanosPerToken + 1e-6), 0);
            }
        }
    }

    private static Decision reserveSlot(
            AtomicLong nextSlotNanos, LeakyBucket limit, long now, boolean counts) {
        long intervalNanos = 1_000_000_000 / limit.rate();
        while (true) {
            long next = nextSlotNanos.get();
            long begin = next - now < 0 ? now : next;
            if (begin - now > limit.maxWaiting() * intervalNanos) {
                return new Decision(false, 0, 0);
            }
            if (!counts || nextSlotNanos.compareAndSet(next, begin + intervalNanos)) {
                return new Decision(true, 0, (begin - now + 999_999) / 1_000_000);
            }
        }
    }

    public Usage usage(String key, RateLimit limit) {
        long now = clock.nanoTime();
        if (limit instanceof SlidingWindow) {
            @Nullable WindowCounts window = windows.get(shortKey(key));
            return window == null ? Usage.NONE : window.usage(now);
        }
        @Nullable AtomicLong bucket = fullAtNanos.get(shortKey(key));
        return bucket == null ? Usage.NONE : new Usage(Math.max(0, bucket.get() - now), 0, 0);
    }

    /// Adopts another node's usage if it is higher than this one's.
    ///
    /// @param ageNanos an upper bound of the time since it was measured, so that usage never grows
    ///     by going back and forth
    public void merge(String key, RateLimit limit, Usage other, long ageNanos) {
        if (other.equals(Usage.NONE)) {
            return;
        }
        long now = clock.nanoTime();
        if (limit instanceof SlidingWindow window) {
            window(key, window, now).merge(other, ageNanos, now);
        } else {
            bucket(key, now)
                    .accumulateAndGet(
                            now - ageNanos + other.nanos(),
                            (own, theirs) -> theirs - own > 0 ? theirs : own);
        }
    }

    /// The request counts of the current and the previous fixed window. The requests of the previous
    /// one are assumed to be evenly spread.
    private static final class WindowCounts {
        private final long nanos;
        private long beginNanos;
        private long previousCount;
        private long count;

        WindowCounts(long nanos, long now) {
            this.nanos = nanos;
            this.beginNanos = now;
        }

        synchronized boolean isExpired(long now) {
            return now - beginNanos > 2 * nanos;
        }

        /// Moves to the window of `now`, and returns the requests within the last `nanos`.
        private long advance(long now) {
            long elapsedWindows = (now - beginNanos) / nanos;
            if (elapsedWindows > 0) {
                previousCount = elapsedWindows == 1 ? count : 0;
                count = 0;
                beginNanos += elapsedWindows * nanos;
            }
            return count + (long) Math.ceil(previousCount * (1 - elapsedFraction(now)));
        }

        private double elapsedFraction(long now) {
            return (double) Math.max(0, now - beginNanos) / nanos;
        }

        synchronized Decision tryCount(long max, long now, boolean counts) {
            long sum = advance(now);
            boolean allowed = sum < max;
            count += allowed && counts ? 1 : 0;
            long remaining = max - sum - (allowed ? 1 : 0);
            long waitMs =
                    remaining > 0 ? 0 : (long) ((1 - elapsedFraction(now)) * nanos / 1_000_000) + 1;
            return new Decision(allowed, Math.max(0, remaining), waitMs);
        }

        synchronized Usage usage(long now) {
            return advance(now) == 0
                    ? Usage.NONE
                    : new Usage(Math.max(0, now - beginNanos), previousCount, count);
        }

        synchronized void merge(Usage other, long ageNanos, long now) {
            WindowCounts theirs = new WindowCounts(nanos, now - ageNanos - other.nanos());
            theirs.previousCount = other.previousCount();
            theirs.count = other.count();
            if (theirs.advance(now) > advance(now)) {
                beginNanos = theirs.beginNanos;
                previousCount = theirs.previousCount;
                count = theirs.count;
            }
        }
    }
}
