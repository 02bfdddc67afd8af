package io.mainstay.kernel.group;

import io.mainstay.platform.Clock;

import java.util.concurrent.TimeUnit;

/// The time of one group: its entries are stamped with it, and what is due is judged by it. Nodes'
/// clocks differ, by minutes if nobody looks after them; a message that may live for a minute must
/// not die because another node leads its queue from now on.
///
/// Each member carries the time on from the last stamp that it heard of a leader. Who leads brings
/// it to its own clock so slowly that nobody notices: by [#SLEW_DIVISOR] of the time that passes.
/// It never goes back.
///
/// A lone voter has no other clock to be compared with: if its clock is ahead, the machine has
/// slept, or it was off, and that time has passed.
///
/// Written by the driver ([#nextTimestamp]) and the apply thread ([#onEntryApplied]); read by any
/// thread.
class GroupClock {

    /// A twentieth: a clock that is a minute off is met after twenty minutes.
    private static final int SLEW_DIVISOR = 20;

    private final Clock clock;

    /// What the time was at one moment of the monotonic clock.
    ///
    /// @param nanos Unix time in nanoseconds
    /// @param continuous whether a leader was heard in this process: if not, nobody knows how long
    ///     the last stamp is ago
    private record Anchor(long nanos, long atNanos, boolean continuous) {}

    private volatile Anchor anchor;

    GroupClock(Clock clock) {
        this.clock = clock;
        this.anchor = new Anchor(0, clock.nanoTime(), false);
    }

    /// Unix time in milliseconds, as this member knows it.
    ///
    /// @param soleVoter whether this member is the only voter
    long nowMs(boolean soleVoter) {
        return TimeUnit.NANOSECONDS.toMillis(now(anchor, clock.nanoTime(), soleVoter));
    }

    /// The time for what is appended now, not before any that was given or heard.
    synchronized long nextTimestamp(boolean soleVoter) {
        Anchor last = anchor;
        long at = clock.nanoTime();
        long now = Math.max(last.nanos, now(last, at, soleVoter));
        anchor = new Anchor(now, at, true);
        return TimeUnit.NANOSECONDS.toMillis(now);
    }

    private long now(Anchor last, long at, boolean soleVoter) {
        long wall = wallNanos();
        if (!last.continuous) {
            return Math.max(last.nanos, wall);
        }
        long elapsed = Math.max(0, at - last.atNanos);
        long extrapolated = last.nanos + elapsed;
        if (soleVoter && wall > extrapolated) {
            return wall;
        }
        return extrapolated + Math.clamp(wall - extrapolated, -elapsed / SLEW_DIVISOR, elapsed / SLEW_DIVISOR);
    }

    /// This node's own clock.
    long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(clock.wallMs());
    }

    /// An entry is applied that was stamped so.
    ///
    /// @param live whether its leader has sent it to this process while it ran; otherwise it may be of any age
    synchronized void onEntryApplied(long timestampMs, boolean live) {
        Anchor last = anchor;
        long at = clock.nanoTime();
        long timestamp = TimeUnit.MILLISECONDS.toNanos(timestampMs);
        if (live || timestamp > last.nanos) {
            // The stamp was on its way for a while, and a leader's time runs at least so fast.
            long elapsed = last.continuous ? Math.max(0, at - last.atNanos) : 0;
            anchor =
                    new Anchor(
                            Math.max(timestamp, last.nanos + elapsed - elapsed / SLEW_DIVISOR),
                            at,
                            live || last.continuous);
        }
    }
}
