package io.mainstay.head.redis;

import io.mainstay.platform.Clock;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// The counters of a node's Redis ports. Thread-safe.
final class RedisStats {
    final AtomicLong connectionsReceived = new AtomicLong();
    final LongAdder inputBytes = new LongAdder();
    final LongAdder outputBytes = new LongAdder();
    final LongAdder errorReplies = new LongAdder();

    private final Clock clock;
    private final long startNanos;

    RedisStats(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    long uptimeSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - startNanos);
    }
}
