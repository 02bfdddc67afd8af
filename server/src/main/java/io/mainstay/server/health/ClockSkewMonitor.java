package io.mainstay.server.health;

import io.mainstay.kernel.cluster.ClusterManager;

import java.time.Duration;

/// Periodically compares the clocks of the other nodes with the local one. Updated by one thread,
/// read by any.
public final class ClockSkewMonitor {

    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;
    private volatile String skewMessage = "";

    public ClockSkewMonitor(ClusterManager cluster, ClusterStatusCollector collector) {
        this.cluster = cluster;
        this.collector = collector;
    }

    public void check() {
        skewMessage =
                cluster.members().byNode().size() < 2
                        ? ""
                        : collector.collectOnce().join().messages().clockSkewMessage();
    }

    /// Returns a message that names the skewed clocks; empty if none is known.
    public String skewMessage() {
        return skewMessage;
    }
}
