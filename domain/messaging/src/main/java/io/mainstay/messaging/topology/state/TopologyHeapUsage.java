package io.mainstay.messaging.topology.state;

/// The estimated heap of queues, exchanges, bindings and policies.
///
/// @param totalBytes includes the other two
/// @param fanoutBytes the nodes' fan-out queues and their bindings
public record TopologyHeapUsage(long totalBytes, long policyBytes, long fanoutBytes) {
    static final TopologyHeapUsage NONE = new TopologyHeapUsage(0, 0, 0);

    /// Returns this sum after one of its parts has changed.
    TopologyHeapUsage replace(TopologyHeapUsage before, TopologyHeapUsage after) {
        return new TopologyHeapUsage(
                totalBytes - before.totalBytes + after.totalBytes,
                policyBytes - before.policyBytes + after.policyBytes,
                fanoutBytes - before.fanoutBytes + after.fanoutBytes);
    }
}
