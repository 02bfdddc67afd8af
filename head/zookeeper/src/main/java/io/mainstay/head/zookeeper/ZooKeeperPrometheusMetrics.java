package io.mainstay.head.zookeeper;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.platform.Clock;

import java.util.Map;

/// Exports the numbers of `mntr` twice: under the plain names of ZooKeeper's Prometheus provider,
/// and with the prefix `zk_` of the exporters that read `mntr`. Thread-safe.
final class ZooKeeperPrometheusMetrics {

    private static final Map<String, String> HELP =
            Map.ofEntries(
                    Map.entry("znode_count", "Number of znodes"),
                    Map.entry("ephemerals_count", "Number of ephemeral znodes"),
                    Map.entry("watch_count", "Number of watches"),
                    Map.entry("approximate_data_size", "Bytes of znode data"),
                    Map.entry("num_alive_connections", "Open ZooKeeper connections"),
                    Map.entry("packets_received", "ZooKeeper packets received"),
                    Map.entry("packets_sent", "ZooKeeper packets sent"),
                    Map.entry("outstanding_requests", "ZooKeeper requests in flight"),
                    Map.entry("min_latency", "Min latency of ZooKeeper requests, in milliseconds"),
                    Map.entry("avg_latency", "Mean latency of ZooKeeper requests, in milliseconds"),
                    Map.entry("max_latency", "Max latency of ZooKeeper requests, in milliseconds"),
                    Map.entry("global_sessions", "ZooKeeper sessions in the cluster"),
                    Map.entry("local_sessions", "Local ZooKeeper sessions; always 0"),
                    Map.entry("uptime", "Uptime of the process, in milliseconds"),
                    Map.entry("open_file_descriptor_count", "Open file descriptors"),
                    Map.entry("max_file_descriptor_count", "Limit of open file descriptors"),
                    Map.entry("quorum_size", "Voters of the tree's raft group"),
                    Map.entry("learners", "In-sync followers and observers"),
                    Map.entry("followers", "In-sync followers and observers"),
                    Map.entry("synced_followers", "In-sync followers"),
                    Map.entry("synced_observers", "In-sync observers"));

    /// Lets the metrics of one scrape share a sample, which visits every connection.
    private static final long MAX_AGE_NANOS = 500_000_000;

    private final ZooKeeperServerStats stats;
    private final Clock clock;

    // Guarded by `this`.
    private Map<String, Object> sample = Map.of();
    private long sampledNanos;

    ZooKeeperPrometheusMetrics(ZooKeeperServerStats stats, Clock clock) {
        this.stats = stats;
        this.clock = clock;
    }

    void register(MetricRegistry meters) {
        HELP.forEach(
                (name, help) -> {
                    MetricRegistry.Family<Number> family =
                            series -> {
                                if (recentSample().get(name) instanceof Number value) {
                                    series.accept(Map.of(), value);
                                }
                            };
                    meters.gauges(Metric.of(name, help), family);
                    meters.gauges(Metric.of("zk_" + name, help), family);
                });
        meters.gauge(
                Metric.of("zk.up", "Whether the node serves ZooKeeper requests"),
                () -> stats.coordination().isServing() ? 1 : 0);
        meters.gauge(
                Metric.of("zk.server.leader", "Whether this node leads the tree's raft group"),
                () -> stats.coordination().mode() == Coordination.Mode.FOLLOWER ? 0 : 1);
    }

    private synchronized Map<String, Object> recentSample() {
        if (sample.isEmpty() || clock.nanoTime() - sampledNanos > MAX_AGE_NANOS) {
            sample = stats.monitor();
            sampledNanos = clock.nanoTime();
        }
        return sample;
    }
}
