package io.mainstay.head.zookeeper;

import io.mainstay.head.base.ZooKeeperAdminCommands;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Implements the commands of ZooKeeper's AdminServer that report on a node.
final class AdminServerCommands implements ZooKeeperAdminCommands {

    private static final List<String> NAMES =
            List.of(
                    "configuration",
                    "connection_stat_reset",
                    "connections",
                    "dump",
                    "environment",
                    "is_read_only",
                    "monitor",
                    "ruok",
                    "server_stats",
                    "stat_reset",
                    "stats",
                    "watch_summary",
                    "watches",
                    "watches_by_path");

    private final ZooKeeperServerStats serverStats;

    AdminServerCommands(ZooKeeperServerStats serverStats) {
        this.serverStats = serverStats;
    }

    @Override
    public List<String> names() {
        return NAMES;
    }

    private static String fullName(String name) {
        return switch (name) {
            case "conf", "config" -> "configuration";
            case "crst" -> "connection_stat_reset";
            case "cons" -> "connections";
            case "env", "envi" -> "environment";
            case "isro" -> "is_read_only";
            case "mntr" -> "monitor";
            case "srvr" -> "server_stats";
            case "srst" -> "stat_reset";
            case "stat" -> "stats";
            case "wchs" -> "watch_summary";
            case "wchc" -> "watches";
            case "wchp" -> "watches_by_path";
            default -> name;
        };
    }

    @Override
    public @Nullable Map<String, @Nullable Object> execute(String name, String namespace) {
        String command = fullName(name);
        if (!NAMES.contains(command)) {
            return null;
        }
        Map<String, @Nullable Object> response = new LinkedHashMap<>();
        if (serverStats.coordination().isServing()) {
            new AdminServerCommands(serverStats.in(namespace)).fill(command, response);
        }
        response.put("command", command);
        response.put(
                "error",
                serverStats.coordination().isServing()
                        ? null
                        : "This ZooKeeper instance is not currently serving requests");
        return response;
    }

    @Override
    public String clientAddress(long session) {
        return serverStats.clients().address(session);
    }

    private void fill(String command, Map<String, @Nullable Object> response) {
        switch (command) {
            case "configuration" -> response.putAll(serverStats.configuration());
            case "connections" -> {
                response.put("connections", connections(true));
                response.put("secure_connections", List.of());
            }
            case "dump" -> response.put("session_id_to_ephemeral_paths", serverStats.ephemerals());
            case "environment" -> response.putAll(serverStats.environment());
            case "is_read_only" -> response.put("read_only", false);
            case "monitor" -> response.putAll(serverStats.monitor());
            case "server_stats" -> addServerStats(response);
            case "stats" -> {
                addServerStats(response);
                response.put("connections", connections(false));
            }
            case "stat_reset", "connection_stat_reset" -> serverStats.clients().resetStats();
            case "watch_summary" -> {
                var watches = serverStats.coordination().watches();
                response.put("num_connections", watches.watcherCount());
                response.put("num_paths", watches.pathCount());
                response.put("num_total_watches", watches.count());
            }
            case "watches" ->
                    response.put("session_id_to_watched_paths", serverStats.watches(true));
            case "watches_by_path" ->
                    response.put("path_to_session_ids", serverStats.watches(false));
            default -> {}
        }
    }

    private List<Map<String, Object>> connections(boolean detailed) {
        return serverStats.connections().stream()
                .map(client -> serverStats.connection(client, detailed))
                .toList();
    }

    private void addServerStats(Map<String, @Nullable Object> response) {
        Map<String, Object> monitor = serverStats.monitor();
        Map<String, @Nullable Object> stats = new LinkedHashMap<>();
        for (String name :
                List.of(
                        "packets_sent",
                        "packets_received",
                        "max_latency",
                        "min_latency",
                        "avg_latency",
                        "outstanding_requests",
                        "server_state")) {
            stats.put(name, monitor.get(name));
        }
        stats.put("num_alive_client_connections", monitor.get("num_alive_connections"));
        stats.put("last_processed_zxid", serverStats.coordination().tree().zxid());
        response.put("version", serverStats.version());
        response.put("read_only", false);
        response.put("server_stats", stats);
        response.put("node_count", monitor.get("znode_count"));
    }
}
