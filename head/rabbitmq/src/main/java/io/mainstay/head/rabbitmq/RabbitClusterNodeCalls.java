package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.NodeStatus.Resources;
import io.mainstay.head.base.PeerNodeStats.Member;
import io.mainstay.head.base.PeerNodeStats.Usage;
import io.mainstay.head.base.ProcessStats;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Handles `/api/nodes`. As in RabbitMQ, a node that is down is listed without stats.
final class RabbitClusterNodeCalls {

    private static final List<String> MECHANISMS = List.of("PLAIN", "AMQPLAIN");

    private RabbitClusterNodeCalls() {}

    static void list(RabbitRequest request) {
        request.await(
                request.services().config().peers().members(),
                all ->
                        request.respondList(
                                all.stream()
                                        .map(
                                                node ->
                                                        nodeJson(
                                                                request,
                                                                node,
                                                                usageOf(request, node)))
                                        .toList()));
    }

    static void show(RabbitRequest request) {
        request.await(
                request.services().config().peers().members(),
                all -> {
                    Member node = nodeOfPath(request, all);
                    Usage usage = usageOf(request, node);
                    Map<String, @Nullable Object> fields = nodeJson(request, node, usage);
                    if (request.flag("memory")) {
                        fields.put("memory", memoryJson(usage, RabbitMemoryCalls::absoluteJson));
                    }
                    request.respondItem(fields);
                });
    }

    static void showMemory(RabbitRequest request, Function<ProcessStats.Memory, Object> toJson) {
        request.await(
                request.services().config().peers().members(),
                all -> {
                    Usage usage = usageOf(request, nodeOfPath(request, all));
                    request.respond(200, Map.of("memory", memoryJson(usage, toJson)));
                });
    }

    private static Object memoryJson(
            @Nullable Usage usage, Function<ProcessStats.Memory, Object> toJson) {
        return usage == null ? "not_available" : toJson.apply(usage.process().memory());
    }

    private static Member nodeOfPath(RabbitRequest request, List<Member> all)
            throws ManagementApiException {
        String name = request.pathParam("node");
        return all.stream()
                .filter(node -> RabbitQueueJson.rabbitNodeName(node.name()).equals(name))
                .findFirst()
                .orElseThrow(ManagementApiException::notFound);
    }

    private static @Nullable Usage usageOf(RabbitRequest request, Member node) {
        if (!node.isLocal()) {
            return node.usage();
        }
        ManagementServices services = request.services();
        RabbitNodeInfo info = services.config().nodeInfo().get();
        return new Usage(
                ProcessHandle.current().pid(),
                services.clock().wallMs() - info.startedMs(),
                Runtime.getRuntime().availableProcessors(),
                services.messaging().clients().connections().size(),
                info.maxClients(),
                new Resources(
                        info.memoryUsedBytes(),
                        info.memoryLimitBytes(),
                        info.memoryAlarm(),
                        info.diskFreeBytes(),
                        info.diskLimitBytes(),
                        info.diskAlarm()),
                info.process());
    }

    private static Map<String, @Nullable Object> nodeJson(
            RabbitRequest request, Member node, @Nullable Usage usage) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", RabbitQueueJson.rabbitNodeName(node.name()));
        fields.put("type", "disc");
        fields.put("running", node.isRunning());
        fields.put("being_drained", node.isDrained());
        if (usage != null) {
            putUsage(fields, usage, request);
        }
        return fields;
    }

    private static void putUsage(
            Map<String, @Nullable Object> fields, Usage usage, RabbitRequest request) {
        Resources resources = usage.resources();
        fields.put("os_pid", Long.toString(usage.pid()));
        putWithRate(fields, "mem_used", resources.memoryUsedBytes(), request);
        fields.put("mem_limit", resources.memoryLimitBytes());
        fields.put("mem_alarm", resources.memoryLow());
        putWithRate(fields, "disk_free", resources.diskFreeBytes(), request);
        fields.put("disk_free_limit", resources.diskLimitBytes());
        fields.put("disk_free_alarm", resources.diskLow());
        fields.put("uptime", usage.uptimeMs());
        ProcessStats process = usage.process();
        fields.put("fd_total", process.maxFiles());
        putWithRate(fields, "fd_used", process.openFiles(), request);
        fields.put("sockets_total", usage.maxConnections());
        // Counts the socket of this request too: Nagios takes 0 for a missing value.
        putWithRate(fields, "sockets_used", usage.connections() + 1, request);
        fields.put("proc_total", process.maxThreads());
        putWithRate(fields, "proc_used", process.threads(), request);
        fields.put("mem_calculation_strategy", "allocated");
        putWithRate(fields, "gc_num", process.gcCount(), request);
        putWithRate(fields, "gc_bytes_reclaimed", process.collectedBytes(), request);
        putWithRate(fields, "io_write_bytes", process.journalBytes(), request);
        putWithRate(fields, "io_sync_count", process.syncs(), request);
        fields.put(
                "io_sync_avg_time",
                process.syncs() == 0 ? 0 : process.syncNanos() / 1e6 / process.syncs());
        fields.put("run_queue", Math.max(0, process.loadAverage()));
        fields.put("processors", usage.processors());
        fields.put("rates_mode", "basic");
        fields.put("exchange_types", RabbitNodeCalls.namedEntries(RabbitNodeCalls.EXCHANGE_TYPES));
        fields.put("auth_mechanisms", RabbitNodeCalls.namedEntries(MECHANISMS));
        String version = request.services().config().rabbitVersion();
        fields.put("rabbitmq_version", version);
        fields.put(
                "applications",
                List.of(Map.of("name", "rabbit", "description", "Mainstay", "version", version)));
        fields.put("contexts", List.of());
        fields.put("partitions", List.of());
        fields.put("config_files", List.of());
        fields.put("log_files", List.of());
        fields.put("enabled_plugins", List.of());
        fields.put("cluster_links", List.of());
    }

    /// Adds a value with its rate, as RabbitMQ does for these fields.
    private static void putWithRate(
            Map<String, @Nullable Object> fields, String name, long value, RabbitRequest request) {
        RabbitJsonViews.putWithRate(
                fields, name, value, "node " + fields.get("name"), request.services());
    }
}
