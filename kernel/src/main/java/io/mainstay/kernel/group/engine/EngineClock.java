package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check.InvariantViolation;
import io.mainstay.platform.Clock;

import org.apache.kafka.common.utils.Time;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The clock of one raft engine. It measures only timeouts, so it is monotonic and ignores changes
/// of the wall clock. Confined to the driver thread.
final class EngineClock implements Time {

    private final Clock clock;

    private final IntSupplier timeoutFactor;

    /// Offset from the system's monotonic clock: the skipped time, minus the time lost by running
    /// slower.
    private long offsetNanos;

    private long readAtNanos;

    /// @param timeoutFactor how many times slower than the system clock this clock runs, which
    ///     stretches all timeouts
    EngineClock(Clock clock, IntSupplier timeoutFactor) {
        this.timeoutFactor = timeoutFactor;
        this.readAtNanos = clock.nanoTime();
        this.clock = clock;
    }

    /// Advances the clock, so that a timeout expires early.
    void skip(long ms) {
        offsetNanos += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    boolean isSlowed() {
        return timeoutFactor.getAsInt() > 1;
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
