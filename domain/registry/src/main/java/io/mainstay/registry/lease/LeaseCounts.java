package io.mainstay.registry.lease;

/// What one node counts over all leases that it leads. Protection judges the sum of all nodes.
///
/// @param expected instances that should have beaten
/// @param missing those of them that did not
/// @param servicesWithMissing services that have such instances
public record LeaseCounts(int expected, int missing, int servicesWithMissing) {

    public static final LeaseCounts NONE = new LeaseCounts(0, 0, 0);

    public LeaseCounts plus(LeaseCounts other) {
        return new LeaseCounts(
                expected + other.expected,
                missing + other.missing,
                servicesWithMissing + other.servicesWithMissing);
    }
}
