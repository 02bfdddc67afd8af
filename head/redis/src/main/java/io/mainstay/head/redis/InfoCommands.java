package io.mainstay.head.redis;

import static io.mainstay.head.redis.ServerCommand.Allowed.ON_SENTINEL_PORT;

import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.platform.real.LinuxProcess;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `INFO`, and the commands about replication and persistence.
final class InfoCommands {
    private static final List<String> DEFAULT_SECTIONS =
            List.of(
                    "Server",
                    "Clients",
                    "Memory",
                    "Persistence",
                    "Stats",
                    "Replication",
                    "CPU",
                    "Cluster",
                    "Keyspace");
    private static final String COMMAND_STATS = "Commandstats";

    private InfoCommands() {}

    static void register(CommandRouter router) {
        router.add("info", -1, InfoCommands::info, ON_SENTINEL_PORT);
        router.add(
                "role",
                1,
                (connection, _) ->
                        connection.isSentinelPort()
                                ? Replies.array(
                                        "sentinel",
                                        Replies.array(
                                                connection
                                                        .head()
                                                        .topology()
                                                        .masterNames()
                                                        .toArray()))
                                : ReplicationRole.of(connection).toReply(),
                ON_SENTINEL_PORT);
        router.add(
                "wait",
                3,
                (connection, args) -> ifCounts(args, Reply.of(syncedReplicas(connection))));
        router.add(
                "waitaof",
                4,
                (connection, args) -> ifCounts(args, Replies.array(1, syncedReplicas(connection))));
        router.add(
                "lastsave",
                1,
                (connection, _) -> Reply.of(connection.head().clock().wallMs() / 1000));
        router.add("module|list", 2, (_, _) -> Reply.EMPTY_ARRAY);
        router.addUnsupported(
                "every write is durable; use 'mainstay backup' for a copy",
                "save",
                "bgsave",
                "bgrewriteaof");
        router.addUnsupported(
                "use 'mainstay cluster', or 'mainstay redis import' to copy keys",
                "replicaof",
                "slaveof",
                "sync",
                "psync",
                "replconf",
                "failover",
                "shutdown");
        router.addUnsupported("use the console or /metrics", "latency", "debug");
    }

    private static int syncedReplicas(RedisConnection connection) {
        return connection.head().keyspace().syncedReplicas(connection.login().namespace());
    }

    private static int subscribedNames(RedisConnection connection, SubscriptionKind kind) {
        return connection
                .head()
                .keyspace()
                .localDescription(connection.login().namespace())
                .subscriberCounts(kind)
                .size();
    }

    static boolean isClusterEnabled(RedisConnection connection) {
        return connection.head().reportsClusterEnabled() || SlotMasters.isSplit(connection);
    }

    private static Reply ifCounts(byte[][] args, Reply reply) {
        return Replies.from(args, 1).stream()
                        .allMatch(
                                argument ->
                                        RedisNumbers.parseLong(argument) instanceof Long count
                                                && count >= 0)
                ? reply
                : Replies.NOT_AN_INTEGER;
    }

    static String mode(RedisConnection connection) {
        if (connection.isSentinelPort()) {
            return "sentinel";
        }
        return SlotMasters.isSplit(connection) ? "cluster" : "standalone";
    }

    private static Reply info(RedisConnection connection, byte[][] args) {
        Set<String> wanted =
                Replies.from(args, 1).stream().map(Replies::keyword).collect(Collectors.toSet());
        boolean isAll = wanted.contains("all") || wanted.contains("everything");
        boolean isDefault = wanted.isEmpty() || wanted.contains("default");
        Stream<String> sections =
                connection.isSentinelPort()
                        ? Stream.of("Server", "Sentinel")
                        : Stream.concat(DEFAULT_SECTIONS.stream(), Stream.of(COMMAND_STATS));
        KeyspaceStats stats = connection.head().keyspace().localStats();
        return Replies.text(
                sections.filter(
                                name ->
                                        isAll
                                                || (isDefault && !name.equals(COMMAND_STATS))
                                                || wanted.contains(name.toLowerCase(Locale.ROOT)))
                        .map(name -> "# " + name + "\r\n" + lines(section(name, connection, stats)))
                        .collect(Collectors.joining("\r\n")));
    }

    static String lines(Stream<String> fields) {
        return fields.map(field -> field + "\r\n").collect(Collectors.joining());
    }

    private static Stream<String> section(
            String name, RedisConnection connection, KeyspaceStats keyspace) {
        RedisHead head = connection.head();
        RedisStats stats = head.stats();
        return switch (name) {
            case "Server" ->
                    Stream.of(
                            "redis_version:" + RedisHead.VERSION,
                            "server_name:mainstay",
                            "mainstay_version:" + head.release(),
                            "redis_mode:" + mode(connection),
                            "os:"
                                    + System.getProperty("os.name")
                                    + " "
                                    + System.getProperty("os.arch"),
                            "arch_bits:64",
                            "run_id:" + head.topology().nameOf(head.topology().self()),
                            "tcp_port:" + connection.channel().localAddress().getPort(),
                            "uptime_in_seconds:" + stats.uptimeSeconds(),
                            "uptime_in_days:" + TimeUnit.SECONDS.toDays(stats.uptimeSeconds()));
            case "Clients" ->
                    Stream.of(
                            "connected_clients:" + head.connections().size(),
                            "maxclients:" + head.maxConnections(),
                            "blocked_clients:" + keyspace.blockedClients(),
                            "mainstay_namespace:" + connection.login().namespace());
            case "Memory" -> memory(connection, keyspace);
            case "CPU" ->
                    Stream.of(
                            String.format(
                                    Locale.ROOT,
                                    "used_cpu_sys:%.6f",
                                    Math.max(0, LinuxProcess.systemCpuMs()) / 1e3),
                            String.format(
                                    Locale.ROOT,
                                    "used_cpu_user:%.6f",
                                    Math.max(0, LinuxProcess.userCpuMs()) / 1e3));

            // With aof_enabled:1, Redisson would send WAITAOF after every lock.
            case "Persistence" ->
                    Stream.of(
                            "loading:0",
                            "rdb_changes_since_last_save:0",
                            "rdb_bgsave_in_progress:0",
                            "aof_enabled:0");
            case "Stats" ->
                    Stream.of(
                            "total_connections_received:" + stats.connectionsReceived,
                            "total_commands_processed:" + head.router().totalCalls(),
                            "instantaneous_ops_per_sec:" + stats.commandsPerSecond,
                            "rejected_connections:" + stats.rejectedConnections,
                            "pubsub_channels:"
                                    + subscribedNames(connection, SubscriptionKind.CHANNEL),
                            "pubsub_patterns:"
                                    + subscribedNames(connection, SubscriptionKind.PATTERN),
                            "total_net_input_bytes:" + stats.inputBytes,
                            "total_net_output_bytes:" + stats.outputBytes,
                            "total_error_replies:" + stats.errorReplies,
                            "expired_keys:" + keyspace.expiredKeys(),
                            "evicted_keys:" + keyspace.evictedKeys(),
                            "keyspace_hits:" + keyspace.hits(),
                            "keyspace_misses:" + keyspace.misses());
            case "Replication" -> ReplicationRole.of(connection).fields();
            case "Cluster" ->
                    Stream.of("cluster_enabled:" + (isClusterEnabled(connection) ? 1 : 0));
            case "Sentinel" ->
                    Stream.of(
                            "sentinel_masters:" + head.topology().masterNames().size(),
                            "sentinel_tilt:0");
            case "Keyspace" ->
                    keyspace.databases().stream()
                            .filter(
                                    database ->
                                            database.keys() > 0
                                                    && database.namespace()
                                                            .equals(connection.login().namespace()))
                            .map(
                                    database ->
                                            "db%d:keys=%d,expires=%d,avg_ttl=0"
                                                    .formatted(
                                                            database.number(),
                                                            database.keys(),
                                                            database.expires()));
            case COMMAND_STATS ->
                    head.router().usedRoutes().stream().map(InfoCommands::commandStats);
            default -> throw new IllegalArgumentException(name);
        };
    }

    /// The heap is compacted, and the process holds more than keys, so no fragmentation is reported.
    private static Stream<String> memory(RedisConnection connection, KeyspaceStats keyspace) {
        return Stream.of(
                        size("used_memory", keyspace.usedBytes()),
                        size("used_memory_rss", Math.max(0, LinuxProcess.residentBytes())),
                        size(
                                "used_memory_peak",
                                Math.max(
                                        keyspace.usedBytes(),
                                        connection.head().stats().peakKeyBytes)),
                        size("total_system_memory", Math.max(0, LinuxProcess.machineMemoryBytes())),
                        size("maxmemory", keyspace.maxBytes()),
                        List.of(
                                "maxmemory_policy:"
                                        + ConfigCommands.policy(connection, keyspace)
                                                .externalName(),
                                "mem_fragmentation_ratio:1.00"))
                .flatMap(List::stream);
    }

    private static List<String> size(String name, long bytes) {
        return List.of(name + ":" + bytes, name + "_human:" + mebibytes(bytes));
    }

    private static String commandStats(CommandRouter.Route route) {
        long calls = route.calls.sum();
        long micros = TimeUnit.NANOSECONDS.toMicros(route.nanos.sum());
        return String.format(
                Locale.ROOT,
                "cmdstat_%s:calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
                route.name,
                calls,
                micros,
                (double) micros / Math.max(1, calls),
                route.rejections.sum(),
                route.failures.sum());
    }

    private static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.2fM", (double) bytes / (1 << 20));
    }
}
