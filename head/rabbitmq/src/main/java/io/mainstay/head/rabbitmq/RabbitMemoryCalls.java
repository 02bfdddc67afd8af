package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.ProcessStats;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Handles `/api/nodes/{node}/memory` by mapping JVM memory areas to RabbitMQ's Erlang memory
/// breakdown. The JVM has a single heap, so it is reported as `other_proc` and the per-process
/// categories are 0.
final class RabbitMemoryCalls {

    private static final String MEMORY = "/api/nodes/{node}/memory";

    private static final List<String> PROCESS_CATEGORIES =
            List.of(
                    "connection_readers",
                    "connection_writers",
                    "connection_channels",
                    "connection_other",
                    "queue_procs",
                    "queue_slave_procs",
                    "quorum_queue_procs",
                    "quorum_queue_dlx_procs",
                    "stream_queue_procs",
                    "stream_queue_replica_reader_procs",
                    "stream_queue_coordinator_procs",
                    "plugins",
                    "metadata_store");
    private static final List<String> TABLE_CATEGORIES =
            List.of(
                    "metrics",
                    "mgmt_db",
                    "mnesia",
                    "quorum_ets",
                    "metadata_store_ets",
                    "other_ets",
                    "msg_index",
                    "atom",
                    "other_system");

    private RabbitMemoryCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        MEMORY, RequiredUserTag.MONITORING, RabbitMemoryCalls::showAbsolute),
                ManagementRoute.get(
                        MEMORY + "/relative",
                        RequiredUserTag.MONITORING,
                        RabbitMemoryCalls::showRelative));
    }

    private static Map<String, Object> breakdown(ProcessStats.Memory memory) {
        Map<String, Object> parts = new LinkedHashMap<>();
        PROCESS_CATEGORIES.forEach(name -> parts.put(name, 0L));
        parts.put("other_proc", memory.heap());
        TABLE_CATEGORIES.forEach(name -> parts.put(name, 0L));
        parts.put("binary", memory.buffers());
        parts.put("code", memory.code());
        parts.put("allocated_unused", Math.max(0, memory.heapCommitted() - memory.heap()));
        parts.put("reserved_unallocated", Math.max(0, memory.resident() - allocated(memory)));
        return parts;
    }

    private static long allocated(ProcessStats.Memory memory) {
        return memory.heapCommitted() + memory.code() + memory.buffers();
    }

    private static void showAbsolute(RabbitRequest request) {
        RabbitClusterNodeCalls.showMemory(request, RabbitMemoryCalls::absoluteJson);
    }

    private static void showRelative(RabbitRequest request) {
        RabbitClusterNodeCalls.showMemory(request, RabbitMemoryCalls::relativeJson);
    }

    /// Also included in a node response that is requested with `memory=true`.
    static Map<String, Object> absoluteJson(ProcessStats.Memory memory) {
        Map<String, Object> parts = breakdown(memory);
        parts.put("strategy", "rss");
        Map<String, Object> total = new LinkedHashMap<>();
        total.put("erlang", memory.heap() + memory.code() + memory.buffers());
        total.put("rss", memory.resident());
        total.put("allocated", allocated(memory));
        parts.put("total", total);
        return parts;
    }

    /// Reports percentages of the process's resident memory. Any non-zero category is at least 1.
    private static Map<String, Object> relativeJson(ProcessStats.Memory memory) {
        Map<String, Object> parts = new LinkedHashMap<>();
        parts.put("total", 100);
        breakdown(memory)
                .forEach(
                        (name, bytes) -> {
                            long part = ((Number) bytes).longValue();
                            long totalBytes = Math.max(1, memory.resident());
                            parts.put(
                                    name,
                                    part == 0
                                            ? 0
                                            : Math.max(1, Math.round(100.0 * part / totalBytes)));
                        });
        return parts;
    }
}
