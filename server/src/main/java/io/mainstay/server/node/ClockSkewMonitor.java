package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;

import java.time.Duration;

/// Periodically compares the clocks of the other nodes with the local one. Updated by one thread,
/// read by any.
final class ClockSkewMonitor {

    static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;
    private volatile String skewMessage = "";

    ClockSkewMonitor(ClusterManager cluster, ClusterStatusCollector collector) {
        this.cluster = cluster;
        this.collector = collector;
    }

    void check() {
        skewMessage =
                cluster.members().byNode().size() < 2
                        ? ""
                        : collector.collectOnce().join().clockSkewMessage();
    }

    /// Returns a message that names the skewed clocks; empty if none is known.
    String skewMessage() {
        return skewMessage;
    }
}
