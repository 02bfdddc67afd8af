package io.mainstay.registry.lease;

/// The heartbeat state of all instances on one host, used when many instances are missing. Times
/// are monotonic nanoseconds.
///
/// @param host see [InstanceHostResolver]
/// @param missing number of missing instances on the host
/// @param missedNanos when the last missing instance (or, if there is none, the last late one) had
///     definitely missed a heartbeat; meaningful only if there is such an instance
/// @param late whether any instance on the host has missed a heartbeat
/// @param lastHeartbeatNanos the last heartbeat of any instance on the host
public record HostLiveness(
        String host, int missing, long missedNanos, boolean late, long lastHeartbeatNanos) {

    /// Creates the state for a single instance.
    ///
    /// @param dueNanos the deadline of its next heartbeat
    static HostLiveness of(
            String host, boolean isMissing, long heartbeatNanos, long dueNanos, long nowNanos) {
        boolean late = isMissing || nowNanos > dueNanos;
        return new HostLiveness(
                host, isMissing ? 1 : 0, late ? dueNanos : Long.MIN_VALUE, late, heartbeatNanos);
    }

    /// Returns a copy under the host name that other nodes use.
    public HostLiveness withName(String name) {
        return new HostLiveness(name, missing, missedNanos, late, lastHeartbeatNanos);
    }

    /// Combines the states of two sets of instances on the same host.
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

    /// Returns whether the host has sent no heartbeat since its missing instances missed theirs.
    boolean isUnresponsive() {
        return missing > 0 && lastHeartbeatNanos <= missedNanos;
    }

    /// Returns whether the host missed a heartbeat before `nanos` and has sent none since.
    boolean wasLostBefore(long nanos) {
        return late && lastHeartbeatNanos <= missedNanos && missedNanos < nanos;
    }
}
