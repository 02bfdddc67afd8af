package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.head.zookeeper.wire.OpCode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Collects the server stats that ZooKeeper's tools request, under ZooKeeper's names.
///
/// @param version the version string in the format that tools expect
/// @param configuration the settings, under the names of ZooKeeper's configuration file
/// @param serverMetrics see [ServerMetrics]
record ZooKeeperServerStats(
        Coordination coordination,
        ZooKeeperConnectionRegistry clients,
        String version,
        Map<String, Object> configuration,
        Supplier<Map<String, Object>> serverMetrics) {

    /// Returns the stats whose znodes, sessions, watches and connection lists are those of another
    /// namespace.
    ZooKeeperServerStats in(String namespace) {
        return new ZooKeeperServerStats(
                coordination.in(namespace), clients, version, configuration, serverMetrics);
    }

    /// Returns the connections of this namespace. Those that are not bound yet are in `default`.
    List<ZooKeeperConnection> connections() {
        return clients.all().stream()
                .filter(
                        client ->
                                client.binding()
                                        .coordination()
                                        .namespace()
                                        .equals(coordination.namespace()))
                .toList();
    }

    /// `standalone`, `leader` or `follower`.
    String state() {
        return switch (coordination.mode()) {
            case STANDALONE -> "standalone";
            case LEADER -> "leader";
            case FOLLOWER -> "follower";
        };
    }

    Map<String, Object> monitor() {
        ZnodeTree tree = coordination.tree();
        ZooKeeperConnectionStats traffic = clients.totalStats();
        Map<String, Object> stats = new LinkedHashMap<>();
        stats.put("version", version);
        stats.put("server_state", state());
        stats.put("znode_count", tree.count());
        stats.put("ephemerals_count", coordination.ephemeralCount());
        stats.put("watch_count", coordination.watches().count());
        stats.put("approximate_data_size", tree.dataBytes());
        stats.put("num_alive_connections", clients.count());
        stats.put("packets_received", traffic.received());
        stats.put("packets_sent", traffic.sentFrames());
        stats.put("outstanding_requests", traffic.outstanding());
        stats.put("min_latency", traffic.minLatencyMs());
        stats.put("avg_latency", traffic.avgLatencyMs());
        stats.put("max_latency", traffic.maxLatencyMs());
        stats.put("global_sessions", coordination.sessions().size());
        stats.put("local_sessions", 0);
        stats.putAll(serverMetrics.get());
        return stats;
    }

    Map<String, String> environment() {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("zookeeper.version", version);
        for (String name : List.of("java.version", "java.vendor", "os.name", "os.arch")) {
            values.put(name, System.getProperty(name, ""));
        }
        return values;
    }

    /// Returns the stats of one connection.
    ///
    /// @param detailed whether to include its session and its last request
    Map<String, Object> connection(ZooKeeperConnection client, boolean detailed) {
        ZooKeeperConnectionStats traffic = client.stats();
        Map<String, Object> stats = new LinkedHashMap<>();
        stats.put("remote_socket_address", client.remoteAddress().replace("/", ""));
        stats.put("outstanding_requests", traffic.outstanding());
        stats.put("packets_received", traffic.received());
        stats.put("packets_sent", traffic.sentFrames());
        if (detailed && client.sessionId() != 0) {
            stats.put("session_id", hex(client.sessionId()));
            stats.put("last_operation", OpCode.abbreviation(traffic.lastType()));
            stats.put("established", client.connectedAtMs());
            stats.put("session_timeout", client.sessionTimeoutMs());
            stats.put("last_cxid", hex(traffic.lastXid()));
            stats.put("last_zxid", hex(traffic.lastZxid()));
            stats.put("last_response_time", traffic.lastResponseTimeMs());
            stats.put("last_latency", traffic.lastLatencyMs());
            stats.put("min_latency", traffic.minLatencyMs());
            stats.put("avg_latency", traffic.avgLatencyMs());
            stats.put("max_latency", traffic.maxLatencyMs());
        }
        return stats;
    }

    /// Returns this node's watches as paths per session, or as sessions per path.
    Map<String, TreeSet<String>> watches(boolean bySession) {
        Map<String, TreeSet<String>> watches = new TreeMap<>();
        coordination
                .watches()
                .forEach(
                        (path, watcher) -> {
                            if (watcher instanceof ZooKeeperConnection client) {
                                String session = hex(client.sessionId());
                                watches.computeIfAbsent(
                                                bySession ? session : path, none -> new TreeSet<>())
                                        .add(bySession ? path : session);
                            }
                        });
        return watches;
    }

    /// Returns the paths of ephemeral znodes per session.
    Map<String, TreeSet<String>> ephemerals() {
        Map<String, TreeSet<String>> ephemerals = new TreeMap<>();
        coordination
                .tree()
                .walk(
                        "/",
                        (path, node) -> {
                            if (node.session() != 0) {
                                ephemerals
                                        .computeIfAbsent(
                                                hex(node.session()), none -> new TreeSet<>())
                                        .add(path);
                            }
                        });
        return ephemerals;
    }

    static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }
}
