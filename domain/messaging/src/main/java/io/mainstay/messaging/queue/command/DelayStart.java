package io.mainstay.messaging.queue.command;

import io.mainstay.kernel.group.FormatLevel;

/// The time at which a node received a delayed message, as a part of the publish command's targets.
///
/// A publish to a delayed exchange has no other target. From [#LEVEL], a second pair follows with
/// the negated time, which is no queue's id. So the time also passes through forwarded and held
/// transactions, whose formats have no field for it.
///
/// ```
/// exchange | priority | -startMs | 0
/// ```
public final class DelayStart {
    public static final int LEVEL = FormatLevel.V0_4;

    /// The delay counts from the raft group's time alone.
    public static final long NONE = 0;

    private DelayStart() {}

    /// @param target the pair of a delayed exchange
    public static long[] append(long[] target, long startMs) {
        return startMs <= NONE ? target : new long[] {target[0], target[1], -startMs, 0};
    }

    /// Returns the time in Unix milliseconds, or [#NONE].
    public static long of(long[] targets) {
        return targets.length == 4 && targets[2] < 0 ? -targets[2] : NONE;
    }
}
