package io.mainstay.head.kafka;

import io.mainstay.log.api.QuotaKind;
import io.mainstay.log.api.QuotaEntity;
import io.mainstay.log.api.QuotaStore;
import io.mainstay.log.api.QuotaSet;
import io.mainstay.log.api.QuotaSet.EffectiveQuota;
import io.mainstay.platform.Clock;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// What those with quotas have used at this node. As at Kafka's brokers ten seconds' worth may come at once, and each node counts for itself. Thread-safe.
final class QuotaMeter {

    static final int BURST_SECONDS = 10;

    private static final double NANOS_PER_SECOND = 1e9;

    /// Clients choose their ids: what is counted beyond so many is counted together.
    private static final int MAX_BUCKETS = 20_000;

    private final QuotaStore store;
    private final Clock clock;
    private final Map<BucketKey, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final AtomicLong lastEvictionNanos;

    private record BucketKey(QuotaKind kind, QuotaEntity owner) {}

    /// What is left of a quota. It fills by its rate up to the burst; below 0 clients have to wait.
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
            return Math.min(rate * BURST_SECONDS, tokens + rate * (now - updatedAtNanos) / NANOS_PER_SECOND);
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

    /// Takes from a quota.
    ///
    /// @param amount bytes, or percent of an event loop for a second
    /// @return milliseconds that its owner has to wait until there is something left again; 0: there is
    int consume(QuotaKind kind, EffectiveQuota share, double amount) {
        long now = clock.nanoTime();
        // Kafka has nobody wait longer than a second for time.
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

    /// Forgets those that a new counter would be equal to, once a second at most.
    private void evictFullBuckets(long now) {
        long last = lastEvictionNanos.get();
        if (now - last > NANOS_PER_SECOND && lastEvictionNanos.compareAndSet(last, now)) {
            buckets.values().removeIf(bucket -> bucket.isFull(now));
        }
    }
}
