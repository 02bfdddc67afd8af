package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;

import java.time.Duration;

/// Asks the other nodes now and then what time it is there. Written by one thread, read by any.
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

    /// Which clocks differ, a sentence; empty if none does, as far as is known.
    String skewMessage() {
        return skewMessage;
    }
}
