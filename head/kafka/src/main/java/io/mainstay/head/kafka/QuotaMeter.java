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

    private static final double NANOS = 1e9;

    /// Clients choose their ids: what is counted beyond so many is counted together.
    private static final int MOST_COUNTERS = 20_000;

    private final QuotaStore store;
    private final Clock clock;
    private final Map<Counted, Counter> counters = new ConcurrentHashMap<>();
    private final AtomicLong swept;

    private record Counted(QuotaKind kind, QuotaEntity who) {}

    /// What is left of a quota. It fills by its rate up to the burst; below 0 clients have to wait.
    private static final class Counter {
        private double left;
        private double rate;
        private long atNanos;

        Counter(double rate, long now) {
            this.left = rate * BURST_SECONDS;
            this.rate = rate;
            this.atNanos = now;
        }

        synchronized double take(double amount, double rateNow, long now, double mostDebt) {
            rate = rateNow;
            left = Math.max(left(now) - amount, -mostDebt);
            atNanos = now;
            return left;
        }

        synchronized boolean isFull(long now) {
            return left(now) >= rate * BURST_SECONDS;
        }

        private double left(long now) {
            return Math.min(rate * BURST_SECONDS, left + rate * (now - atNanos) / NANOS);
        }
    }

    QuotaMeter(QuotaStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
        this.swept = new AtomicLong(clock.nanoTime());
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
    int take(QuotaKind kind, EffectiveQuota share, double amount) {
        long now = clock.nanoTime();
        // Kafka has nobody wait longer than a second for time.
        double mostDebt = kind == QuotaKind.TIME ? share.rate() : Double.MAX_VALUE;
        double left = counter(kind, share, now).take(amount, share.rate(), now, mostDebt);
        return left >= 0
                ? 0
                : (int) Math.min(Integer.MAX_VALUE, Math.ceil(-left * 1_000 / share.rate()));
    }

    private Counter counter(QuotaKind kind, EffectiveQuota share, long now) {
        Counted counted = new Counted(kind, share.sharedBy());
        Counter known = counters.get(counted);
        if (known != null) {
            return known;
        }
        if (counters.size() >= MOST_COUNTERS) {
            sweep(now);
            if (counters.size() >= MOST_COUNTERS) {
                counted = new Counted(kind, new QuotaEntity(null, null));
            }
        }
        return counters.computeIfAbsent(counted, key -> new Counter(share.rate(), now));
    }

    /// Forgets those that a new counter would be equal to, once a second at most.
    private void sweep(long now) {
        long last = swept.get();
        if (now - last > NANOS && swept.compareAndSet(last, now)) {
            counters.values().removeIf(counter -> counter.isFull(now));
        }
    }
}
