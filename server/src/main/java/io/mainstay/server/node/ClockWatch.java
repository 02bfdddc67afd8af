package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;

import java.time.Duration;

/// Asks the other nodes now and then what time it is there. Written by one thread, read by any.
final class ClockWatch {

    static final Duration LOOK = Duration.ofSeconds(30);

    private final ClusterManager cluster;
    private final Pictures pictures;
    private volatile String differ = "";

    ClockWatch(ClusterManager cluster, Pictures pictures) {
        this.cluster = cluster;
        this.pictures = pictures;
    }

    void look() {
        differ =
                cluster.members().byNode().size() < 2
                        ? ""
                        : pictures.askAll().join().clockSentence();
    }

    /// Which clocks differ, a sentence; empty if none does, as far as is known.
    String differ() {
        return differ;
    }
}
