package io.mainstay.kernel.group;

import io.mainstay.kernel.group.engine.GroupClock;
import io.mainstay.platform.Clock;

/// The clock of one replica of a group, which reports its timestamps to the [SimChecker].
final class SimGroupClock extends GroupClock {

    private final GroupClock time;
    private final Clock clock;
    private final TimestampListener listener;
    private boolean continuous;
    private long lastMs;
    private long lastNanos;

    interface TimestampListener {
        /// @param continuous whether this process has applied or issued an earlier timestamp, and
        ///     so knows its age
        void onTimestamp(long ms, long nanos, boolean continuous);
    }

    SimGroupClock(GroupClock time, Clock clock, TimestampListener listener) {
        super(clock);
        this.time = time;
        this.clock = clock;
        this.listener = listener;
    }

    @Override
    public long nowMs(boolean soleVoter) {
        return time.nowMs(soleVoter);
    }

    @Override
    public synchronized long nextTimestamp(boolean soleVoter) {
        long ms = time.nextTimestamp(soleVoter);
        long nanos = clock.nanoTime();
        long passedMs = (nanos - lastNanos) / 1_000_000;
        SimChecker.require(
                lastMs == 0 || ms >= lastMs + passedMs - passedMs / 8 - SimChecker.CLOCK_SLACK_MS,
                "the time of a leader stands still: %d ms are stamped %d ms after %d",
                ms,
                passedMs,
                lastMs);
        lastMs = ms;
        lastNanos = nanos;
        // A sole voter follows its wall clock, which may have been ahead all along.
        listener.onTimestamp(ms, nanos, continuous && !soleVoter);
        continuous = true;
        return ms;
    }

    @Override
    public synchronized void onEntryApplied(long stampMs, boolean live) {
        continuous |= live;
        time.onEntryApplied(stampMs, live);
    }
}
