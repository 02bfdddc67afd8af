package io.mainstay.registry.lease;

/// One node's counts over the leases of the raft groups that it leads. Eviction protection, which
/// suspends evictions when many instances miss their heartbeats, uses the sum over all nodes.
///
/// @param expected instances that should have sent a heartbeat
/// @param missing expected instances that did not
/// @param servicesWithMissing services that have a missing instance
public record LeaseCounts(int expected, int missing, int servicesWithMissing) {

    public static final LeaseCounts NONE = new LeaseCounts(0, 0, 0);

    public LeaseCounts plus(LeaseCounts other) {
        return new LeaseCounts(
                expected + other.expected,
                missing + other.missing,
                servicesWithMissing + other.servicesWithMissing);
    }
}
