package io.mainstay.messaging.queue.delay;

import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.messaging.queue.command.DelayStart;

import org.jspecify.annotations.Nullable;

/// Starts and ends the delays of messages by the rule of [ClockReading]. Thread-safe.
public interface DelayClock {

    /// Uses the raft group's time alone.
    DelayClock GROUP_TIME = () -> null;

    /// Returns `null` until this node knows the cluster's time.
    @Nullable ClockReading read();

    /// Returns the [DelayStart] of a message that is published now.
    default long startMs() {
        return read() instanceof ClockReading reading ? reading.localMs() : DelayStart.NONE;
    }

    /// Returns the time up to which messages are due.
    default long reachedMs(long groupMs) {
        return read() instanceof ClockReading reading ? reading.reachedMs(groupMs) : groupMs;
    }
}
