package io.mainstay.head.kafka;

import io.mainstay.platform.Clock;
import io.mainstay.topics.api.QuotaEntity;
import io.mainstay.topics.api.QuotaKind;
import io.mainstay.topics.api.QuotaSet;
import io.mainstay.topics.api.QuotaSet.EffectiveQuota;
import io.mainstay.topics.api.QuotaStore;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Tracks quota usage on this node with token buckets. As on a Kafka broker, a burst of ten
/// seconds' worth is allowed, and each node counts separately. Thread-safe.
final class QuotaMeter {

    static final int BURST_SECONDS = 10;

    private static final double NANOS_PER_SECOND = 1e9;

    /// Bounds the map, because clients choose their own ids. Further owners share one bucket.
    private static final int MAX_BUCKETS = 20_000;

    private final QuotaStore store;
    private final Clock clock;
    private final Map<BucketKey, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final AtomicLong lastEvictionNanos;

    private record BucketKey(QuotaKind kind, QuotaEntity owner) {}

    /// The remaining quota. It refills at its rate up to the burst size; clients are throttled
    /// while it is negative.
    private static final class TokenBucket {
        private double tokens;
        private double rate;
        private long updatedAtNanos;

        TokenBucket(double rate, long now) {
            this.tokens = rate * BURST_SECONDS;
            this.rate = rate;
            this.updatedAtNanos = now;
        }

        synchronized double consume(double amount, double currentRate, long now, double maxDebt) {
            rate = currentRate;
            tokens = Math.max(tokensAt(now) - amount, -maxDebt);
            updatedAtNanos = now;
            return tokens;
        }

        synchronized boolean isFull(long now) {
            return tokensAt(now) >= rate * BURST_SECONDS;
        }

        private double tokensAt(long now) {
            return Math.min(
                    rate * BURST_SECONDS,
                    tokens + rate * (now - updatedAtNanos) / NANOS_PER_SECOND);
        }
    }

    QuotaMeter(QuotaStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
        this.lastEvictionNanos = new AtomicLong(clock.nanoTime());
    }

    QuotaSet quotas() {
        return store.current();
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    /// Charges usage to a quota.
    ///
    /// @param amount bytes, or percent of one event loop for one second
    /// @return the throttle time in milliseconds, or 0 if the quota is not exceeded
    int consume(QuotaKind kind, EffectiveQuota share, double amount) {
        long now = clock.nanoTime();
        // Kafka caps the throttle time of the request time quota at one second.
        double maxDebt = kind == QuotaKind.TIME ? share.rate() : Double.MAX_VALUE;
        double tokens = bucketFor(kind, share, now).consume(amount, share.rate(), now, maxDebt);
        return tokens >= 0
                ? 0
                : (int) Math.min(Integer.MAX_VALUE, Math.ceil(-tokens * 1_000 / share.rate()));
    }

    private TokenBucket bucketFor(QuotaKind kind, EffectiveQuota share, long now) {
        BucketKey bucketKey = new BucketKey(kind, share.sharedBy());
        TokenBucket existing = buckets.get(bucketKey);
        if (existing != null) {
            return existing;
        }
        if (buckets.size() >= MAX_BUCKETS) {
            evictFullBuckets(now);
            if (buckets.size() >= MAX_BUCKETS) {
                bucketKey = new BucketKey(kind, new QuotaEntity(null, null));
            }
        }
        return buckets.computeIfAbsent(bucketKey, key -> new TokenBucket(share.rate(), now));
    }

    /// Removes full buckets, which are equivalent to new ones. Runs at most once per second.
    private void evictFullBuckets(long now) {
        long last = lastEvictionNanos.get();
        if (now - last > NANOS_PER_SECOND && lastEvictionNanos.compareAndSet(last, now)) {
            buckets.values().removeIf(bucket -> bucket.isFull(now));
        }
    }
}
