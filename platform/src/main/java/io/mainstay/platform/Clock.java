package io.mainstay.platform;

/// Provides wall-clock time and monotonic time.
///
/// Deadlines, leases and delays use only [#nanoTime()], so that a manual or NTP clock adjustment
/// expires nothing. [#wallMs()] is for display and for timestamps that leave the process.
public interface Clock {

    /// Unix time in milliseconds. May jump in either direction.
    long wallMs();

    /// Monotonic time in nanoseconds from an arbitrary origin; compare by difference only.
    long nanoTime();

    /// Returns the clock of this machine, from which [#wallMs] differs if the other nodes outvote it.
    default long machineMs() {
        return wallMs();
    }

    /// False from a start until the clocks of the other nodes are known.
    default boolean isTrusted() {
        return true;
    }

    /// Whether a raft group's time follows a step of [#wallMs] at once, and also backwards.
    default boolean allowsSteps() {
        return false;
    }

    /// Returns a total of the steps back that [#wallMs] has made. The sum of the two never decreases
    /// by more than half a minute.
    default long rewoundMs() {
        return 0;
    }

    /// Returns an upper bound for the time by which data may be deleted for its age. It stays behind
    /// after a large step forward or a long downtime, since the clock may be wrong.
    default long retentionMs() {
        return Long.MAX_VALUE;
    }
}
