package io.mainstay.kernel.timer;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// A reading of the [ClusterClock], in Unix milliseconds. A wait that lasts until [#reachedMs] passes
/// its [#endMs] is never short, whichever nodes take the two readings.
///
/// @param earliestMs a time that the clocks of all nodes have reached; 0 if one is unknown
/// @param localMs this node's time, but at most [#MAX_SKEW_MS] after the earliest known clock
@Encoded
public record ClockReading(long earliestMs, long localMs) {

    public static final FieldCodec<ClockReading> CODEC = FieldCodec.of(ClockReading.class);

    /// Bounds the delay that one wrong clock can cause.
    public static final long MAX_SKEW_MS = 60_000;

    /// Returns the end of a wait that begins now; 0 for no wait.
    ///
    /// @param groupMs the raft group's time
    public long endMs(long groupMs, long waitMs) {
        return waitMs == 0 ? 0 : endMs(groupMs, localMs, waitMs);
    }

    /// Returns the end of a wait whose command carries only [#localMs]; at most [Long#MAX_VALUE].
    public static long endMs(long groupMs, long localMs, long waitMs) {
        long startMs = Math.max(groupMs, localMs);
        return waitMs > 0 && startMs + waitMs < startMs ? Long.MAX_VALUE : startMs + waitMs;
    }

    /// Returns the time up to which waits have ended.
    public long reachedMs(long groupMs) {
        return Math.max(earliestMs, groupMs - MAX_SKEW_MS);
    }
}
