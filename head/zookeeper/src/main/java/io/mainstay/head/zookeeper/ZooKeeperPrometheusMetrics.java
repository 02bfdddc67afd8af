package io.mainstay.head.zookeeper;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.RunningSummary.Totals;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.TreeQuorums.Activity;
import io.mainstay.coordination.api.TreeQuorums.Quorum;
import io.mainstay.head.base.ProcessStats;
import io.mainstay.platform.Clock;

import java.util.Map;
import java.util.function.Supplier;

/// Exports the metrics of ZooKeeper's dashboards twice: under the plain names of its Prometheus
/// provider, and with the prefix `zk_` of the exporters that read `mntr`. Thread-safe.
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
                    Map.entry("bytes_received_count", "Bytes of ZooKeeper requests"),
                    Map.entry("readlatency_count", "ZooKeeper requests other than writes"),
                    Map.entry(
                            "readlatency_sum",
                            "Total time that requests other than writes waited, in milliseconds"),
                    Map.entry("updatelatency_count", "ZooKeeper writes"),
                    Map.entry(
                            "updatelatency_sum",
                            "Total latency of ZooKeeper writes, in milliseconds"),
                    Map.entry("connection_request_count", "Opened ZooKeeper connections"),
                    Map.entry(
                            "connection_rejected",
                            "Connections above zookeeper.max-connections-per-address"),
                    Map.entry("connection_drop_count", "Closed ZooKeeper connections"),
                    Map.entry("fsynctime_count", "Syncs of the node's journal"),
                    Map.entry(
                            "fsynctime_sum", "Total time of the journal's syncs, in milliseconds"),
                    Map.entry("proposal_count", "Entries appended in the tree's raft group"),
                    Map.entry("commit_count", "Entries committed in the tree's raft group"),
                    Map.entry("election_time_count", "Elections that this node has seen"),
                    Map.entry("election_time_sum", "Total time of elections, in milliseconds"),
                    Map.entry("looking_count", "Elections that this node has seen"),
                    Map.entry("snapshottime_count", "Snapshots written"),
                    Map.entry("snapshottime_sum", "Total time of snapshot writes, in milliseconds"),
                    Map.entry("startup_snap_load_time_count", "Snapshots loaded at startup"),
                    Map.entry(
                            "startup_snap_load_time_sum",
                            "Time to load the snapshot at startup, in milliseconds"),
                    Map.entry("quorum_ack_latency_count", "Proposals committed as the leader"),
                    Map.entry(
                            "quorum_ack_latency_sum",
                            "Total time from append to apply on the leader, in milliseconds"),
                    Map.entry(
                            "learner_commit_received_count",
                            "Committed entries that this follower knows"),
                    Map.entry(
                            "synced_non_voting_followers",
                            "Always 0: a node without a vote is an observer"),
                    Map.entry(
                            "unrecoverable_error_count",
                            "Whether the tree is out of service until an operator acts"),
                    Map.entry("stale_sessions_expired", "Sessions that this node has expired"),
                    Map.entry("revalidate_count", "Requests to resume a session at this node"),
                    Map.entry(
                            "min_proposal_size",
                            "Min size of a batch of writes, in bytes; -1 if none"),
                    Map.entry("min_client_response_size", "Min size of a response, in bytes"),
                    Map.entry(
                            "max_proposal_size",
                            "Max size of a batch of writes, in bytes; -1 if none"),
                    Map.entry("max_client_response_size", "Max size of a response, in bytes"),
                    Map.entry(
                            "last_proposal_size",
                            "Last size of a batch of writes, in bytes; -1 if none"),
                    Map.entry("last_client_response_size", "Last size of a response, in bytes"),
                    Map.entry(
                            "node_created_watch_count_sum", "Watch events sent for created znodes"),
                    Map.entry(
                            "node_deleted_watch_count_sum", "Watch events sent for deleted znodes"),
                    Map.entry("node_changed_watch_count_sum", "Watch events sent for changed data"),
                    Map.entry(
                            "node_children_watch_count_sum",
                            "Watch events sent for changed children"),
                    Map.entry(
                            "leader_uptime",
                            "Time for which this node has led the tree, in milliseconds"),
                    Map.entry("quorum_size", "Voters of the tree's raft group"),
                    Map.entry("learners", "In-sync followers and observers"),
                    Map.entry("followers", "In-sync followers and observers"),
                    Map.entry("synced_followers", "In-sync followers"),
                    Map.entry("synced_observers", "In-sync observers"));

    /// Lets the metrics of one scrape share a sample, which visits every connection.
    private static final long MAX_AGE_NANOS = 500_000_000;

    private final ZooKeeperServerStats stats;
    private final Supplier<Quorum> quorum;
    private final Supplier<ProcessStats> process;
    private final Clock clock;

    // Guarded by `this`.
    private Map<String, Object> sample = Map.of();
    private long sampledNanos;
    private int ledTerm = -1;
    private long leaderSinceNanos;

    ZooKeeperPrometheusMetrics(
            ZooKeeperServerStats stats,
            Supplier<Quorum> quorum,
            Supplier<ProcessStats> process,
            Clock clock) {
        this.quorum = quorum;
        this.process = process;
        this.stats = stats;
        this.clock = clock;
    }

    void register(MetricRegistry meters) {
        ZooKeeperJvmMetrics.register(meters);
        stats.clients().subtreeTraffic().register(meters, stats.coordination());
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
            sample = takeSample();
            sampledNanos = clock.nanoTime();
        }
        return sample;
    }

    /// Notes when this node becomes the leader.
    synchronized void tick() {
        int term =
                stats.coordination().mode() == Coordination.Mode.LEADER ? quorum.get().term() : -1;
        if (term != ledTerm) {
            ledTerm = term;
            leaderSinceNanos = clock.nanoTime();
        }
    }

    private Map<String, Object> takeSample() {
        Map<String, Object> values = stats.monitor();
        values.putAll(stats.clients().totalStats().requestTotals());
        values.putAll(stats.clients().connectionTotals());
        ProcessStats node = process.get();
        values.put("fsynctime_count", node.syncs());
        values.put("fsynctime_sum", node.syncNanos() / 1e6);
        Quorum group = quorum.get();
        values.put("proposal_count", group.appended());
        values.put("commit_count", group.committed());
        putActivity(values, group.activity());
        Coordination coordination = stats.coordination();
        values.put("stale_sessions_expired", coordination.expiredSessionCount());
        values.put("unrecoverable_error_count", coordination.hasFailed() ? 1 : 0);
        if (coordination.mode() == Coordination.Mode.FOLLOWER) {
            values.put("learner_commit_received_count", group.committed());
        }
        if (ledTerm >= 0) {
            values.put("synced_non_voting_followers", 0);
            values.put("leader_uptime", (clock.nanoTime() - leaderSinceNanos) / 1_000_000);
        }
        return values;
    }

    private static void putActivity(Map<String, Object> values, Activity activity) {
        putDurations(values, "election_time", activity.electionNanos());
        putDurations(values, "snapshottime", activity.snapshotWriteNanos());
        putDurations(values, "startup_snap_load_time", activity.startupLoadNanos());
        putDurations(values, "quorum_ack_latency", activity.commitNanos());
        values.put("looking_count", activity.electionNanos().count());
        values.put("min_proposal_size", activity.proposalBytes().min());
        values.put("max_proposal_size", activity.proposalBytes().max());
        values.put("last_proposal_size", activity.proposalBytes().last());
    }

    private static void putDurations(Map<String, Object> values, String name, Totals nanos) {
        values.put(name + "_count", nanos.count());
        values.put(name + "_sum", nanos.sum() / 1e6);
    }
}
