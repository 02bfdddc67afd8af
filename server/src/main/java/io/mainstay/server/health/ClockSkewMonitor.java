package io.mainstay.server.health;

import io.mainstay.kernel.cluster.ClusterManager;

import java.time.Duration;

/// Periodically compares the clocks of the other nodes with the local one. Thread-safe.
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
        if (cluster.members().byNode().size() < 2) {
            skewMessage = "";
            return;
        }
        collector
                .collectOnce()
                .thenAccept(status -> skewMessage = status.messages().clockSkewMessage());
    }

    /// Returns a message that names the skewed clocks; empty if none is known.
    public String skewMessage() {
        return skewMessage;
    }
}
