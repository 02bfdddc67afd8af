package io.mainstay.kernel.group;

import io.mainstay.common.Check.InvariantViolation;
import io.mainstay.platform.Clock;

import org.apache.kafka.common.utils.Time;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The time of one engine. It is monotonic: it measures time-outs only, so a clock that was set must not move it. Driver thread only.
final class EngineClock implements Time {

    private final Clock clock;
    private final int fetchTimeoutMs;
    private final IntSupplier timeoutFactor;

    /// What is added to the clock: skipped silence, less the time by which this one ran slower.
    private long offsetNanos;

    private long readAtNanos;

    /// @param fetchTimeoutMs for which a follower waits for its leader
    /// @param timeoutFactor how many times slower than the clock this time runs, which stretches
    ///     all timeouts
    EngineClock(Clock clock, int fetchTimeoutMs, IntSupplier timeoutFactor) {
        this.timeoutFactor = timeoutFactor;
        this.readAtNanos = clock.nanoTime();
        this.clock = clock;
        this.fetchTimeoutMs = fetchTimeoutMs;
    }

    /// As if nobody had been heard for so long that a follower no longer waits for its leader.
    void skipFetchTimeout() {
        offsetNanos += TimeUnit.MILLISECONDS.toNanos(fetchTimeoutMs);
    }

    @Override
    public long milliseconds() {
        return TimeUnit.NANOSECONDS.toMillis(nanoseconds());
    }

    @Override
    public long nanoseconds() {
        long now = clock.nanoTime();
        int factor = timeoutFactor.getAsInt();
        if (factor > 1) {
            long elapsed = now - readAtNanos;
            offsetNanos -= elapsed - elapsed / factor;
        }
        readAtNanos = now;
        return now + offsetNanos;
    }

    @Override
    public void sleep(long ms) {
        throw new InvariantViolation("the engine may not sleep on the driver thread");
    }

    @Override
    public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {
        throw new InvariantViolation("the engine may not wait on the driver thread");
    }
}
