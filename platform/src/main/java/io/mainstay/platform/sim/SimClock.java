package io.mainstay.platform.sim;

import io.mainstay.platform.Clock;

import java.time.Duration;

/// A clock that advances only when the test advances it. Thread-safe.
public final class SimClock implements Clock {

    private long wallMs;
    private long nanoTime;

    /// @param wallMs Unix time at the start, in milliseconds
    public SimClock(long wallMs) {
        this.wallMs = wallMs;
    }

    @Override
    public synchronized long wallMs() {
        return wallMs + nanoTime / 1_000_000;
    }

    @Override
    public synchronized long nanoTime() {
        return nanoTime;
    }

    /// Advances both the wall clock and monotonic time. `time` must not be negative.
    public synchronized void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException(
                    "cannot advance the clock by a negative duration: " + time);
        }
        nanoTime += time.toNanos();
    }

    /// Adjusts the wall clock in either direction, without affecting monotonic time.
    public synchronized void jumpWall(Duration by) {
        wallMs += by.toMillis();
    }
}
