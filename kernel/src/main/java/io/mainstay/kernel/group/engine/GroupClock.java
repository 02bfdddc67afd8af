package io.mainstay.kernel.group.engine;

import io.mainstay.platform.Clock;

import java.util.concurrent.TimeUnit;

/// The cluster-consistent clock of one raft group, used for entry timestamps and deadlines. Node
/// clocks can differ by minutes if they are not synchronized, and a message with a TTL of one
/// minute must not expire early because of a failover.
///
/// Each replica extrapolates from the last leader timestamp that it applied. The leader slews the
/// time toward its own wall clock, by at most 1/[#SLEW_DIVISOR] of the elapsed time. A larger difference
/// than [#STEP_NANOS] is corrected at once, in either direction, if the clock [allows it][Clock#allowsSteps].
/// While the clock is not [trusted][Clock#isTrusted], the time continues from the last timestamp.
///
/// A sole voter has no other clock to agree with, so it jumps forward to its wall clock: the
/// machine was suspended or off, and that time has really passed.
///
/// Written by the driver ([#nextTimestamp]) and the apply thread ([#onEntryApplied]); read by any
/// thread.
public class GroupClock {

    /// A slew rate of 5 %: a skew of one minute is corrected in twenty minutes.
    private static final int SLEW_DIVISOR = 20;

    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;

    /// The group's time at one instant of the monotonic clock.
    ///
    /// @param nanos Unix time in nanoseconds
    /// @param continuous whether this process has seen a live leader timestamp; if not, the age of
    ///     the last timestamp is unknown
    private record Anchor(long nanos, long atNanos, boolean continuous) {}

    private volatile Anchor anchor;

    /// Whether the anchor is from an entry that may have been old when it arrived. Guarded by this.
    private boolean isUnconfirmed;

    public GroupClock(Clock clock) {
        this.clock = clock;
        this.anchor = new Anchor(0, clock.nanoTime(), false);
    }

    /// Returns this replica's estimate of the group's time, in Unix milliseconds.
    ///
    /// @param soleVoter whether this replica is the only voter
    public long nowMs(boolean soleVoter) {
        return TimeUnit.NANOSECONDS.toMillis(now(anchor, clock.nanoTime(), soleVoter));
    }

    /// Returns the timestamp for entries appended now. Except after a step, it is not before any
    /// timestamp issued or applied so far.
    public synchronized long nextTimestamp(boolean soleVoter) {
        Anchor last = anchor;
        long at = clock.nanoTime();
        boolean isTrusted = clock.isTrusted();
        long now = now(last, at, soleVoter);
        if (isUnconfirmed && isTrusted) {
            // Elected before its leader has confirmed the time, so it starts like a restarted
            // replica.
            now = Math.max(now, wallNanos());
            isUnconfirmed = false;
        }
        anchor = new Anchor(now, at, last.continuous || isTrusted);
        return TimeUnit.NANOSECONDS.toMillis(now);
    }

    private long now(Anchor last, long at, boolean soleVoter) {
        boolean isTrusted = clock.isTrusted();
        long wall = wallNanos();
        long elapsed = last.continuous ? Math.max(0, at - last.atNanos) : 0;
        long extrapolated = last.nanos + elapsed;
        if (!isTrusted) {
            return extrapolated;
        }
        if (isStep(extrapolated, wall)) {
            return wall;
        }
        if (!last.continuous) {
            return Math.max(last.nanos, wall);
        }
        if (soleVoter && wall > extrapolated) {
            return wall;
        }
        return extrapolated
                + Math.clamp(wall - extrapolated, -elapsed / SLEW_DIVISOR, elapsed / SLEW_DIVISOR);
    }

    private boolean isStep(long fromNanos, long toNanos) {
        return Math.abs(toNanos - fromNanos) > STEP_NANOS && clock.allowsSteps();
    }

    /// Whether this process has seen a live leader timestamp.
    boolean isContinuous() {
        return anchor.continuous;
    }

    synchronized void setUnconfirmed(boolean value) {
        isUnconfirmed = value;
    }

    /// Returns this node's wall clock.
    long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(clock.wallMs());
    }

    /// Updates the clock with the timestamp of an applied entry.
    ///
    /// @param live whether the leader sent the entry while this process was running; otherwise its
    ///     age is unknown
    public synchronized void onEntryApplied(long timestampMs, boolean live) {
        Anchor last = anchor;
        long at = clock.nanoTime();
        long timestamp = TimeUnit.MILLISECONDS.toNanos(timestampMs);
        if (timestamp < last.nanos - STEP_NANOS && (!last.continuous || clock.allowsSteps())) {
            // The leader has stepped back, or this replica catches up.
            anchor = new Anchor(timestamp, at, false);
        } else if (live || timestamp > last.nanos) {
            // The timestamp was in transit for a while, and the leader's time advances at least at
            // this rate.
            long elapsed = last.continuous ? Math.max(0, at - last.atNanos) : 0;
            anchor =
                    new Anchor(
                            Math.max(timestamp, last.nanos + elapsed - elapsed / SLEW_DIVISOR),
                            at,
                            live || last.continuous);
        }
    }
}
