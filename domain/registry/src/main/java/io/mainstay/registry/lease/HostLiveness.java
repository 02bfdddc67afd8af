package io.mainstay.registry.lease;

/// What is known of one host when many instances are silent. Times are monotonic nanoseconds.
///
/// @param host see [InstanceHostResolver]
/// @param missing instances on it that are silent
/// @param missedNanos when the last of these had missed a beat for certain; if there are none, the
///     last of those that are late; meaningful if there are any
/// @param late whether any instance on it has missed a beat
/// @param lastHeartbeatNanos the last beat of anybody on it
public record HostLiveness(
        String host, int missing, long missedNanos, boolean late, long lastHeartbeatNanos) {

    /// Of one instance.
    ///
    /// @param dueNanos when its next beat was due at the latest
    static HostLiveness of(
            String host, boolean isMissing, long heartbeatNanos, long dueNanos, long nowNanos) {
        boolean late = isMissing || nowNanos > dueNanos;
        return new HostLiveness(
                host, isMissing ? 1 : 0, late ? dueNanos : Long.MIN_VALUE, late, heartbeatNanos);
    }

    /// The same under the name that others know.
    public HostLiveness withName(String name) {
        return new HostLiveness(name, missing, missedNanos, late, lastHeartbeatNanos);
    }

    /// What two parts of the same host's instances say together.
    HostLiveness merge(HostLiveness other) {
        return new HostLiveness(
                host,
                missing + other.missing,
                missing > 0 == other.missing > 0
                        ? Math.max(missedNanos, other.missedNanos)
                        : missing > 0 ? missedNanos : other.missedNanos,
                late || other.late,
                Math.max(lastHeartbeatNanos, other.lastHeartbeatNanos));
    }

    /// Whether nobody on it was heard since its silent ones missed their beats.
    boolean isUnresponsive() {
        return missing > 0 && lastHeartbeatNanos <= missedNanos;
    }

    /// Whether it had fallen silent before `nanos`, and nobody on it was heard since.
    boolean wasLostBefore(long nanos) {
        return late && lastHeartbeatNanos <= missedNanos && missedNanos < nanos;
    }
}
