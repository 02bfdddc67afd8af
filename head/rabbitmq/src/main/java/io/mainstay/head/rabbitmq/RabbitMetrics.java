package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.ProcessStats;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;
import io.vertx.core.MultiMap;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/// Exposes messaging metrics with the names of RabbitMQ's Prometheus plugin, so that RabbitMQ
/// dashboards work. They are aggregated over all queues, or reported per queue
/// ([RabbitQueueMetrics]). Metrics without an equivalent, such as Erlang memory and message stores,
/// are omitted. Values are computed on each scrape. Thread-safe.
public final class RabbitMetrics {

    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    static final String PATH = "/metrics";
    static final String PER_OBJECT = "/metrics/per-object";
    static final String DETAILED = "/metrics/detailed";

    private final RabbitHeadConfig config;
    private final Messaging messaging;
    private final MessagingTotals totals;
    private final RabbitQueueMetrics queueMetrics;
    private final Clock clock;

    private RabbitMetrics(
            RabbitHeadConfig config, Messaging messaging, MessagingTotals totals, Clock clock) {
        this.clock = clock;
        this.config = config;
        this.messaging = messaging;
        this.totals = totals;
        this.queueMetrics = new RabbitQueueMetrics(messaging);
    }

    static RabbitMetrics of(
            RabbitHeadConfig config, Messaging messaging, MessagingTotals totals, Clock clock) {
        return new RabbitMetrics(config, messaging, totals, clock);
    }

    /// Renders the response for a `/metrics` path: aggregated metrics, per-queue metrics, or the
    /// families selected by the query. Returns `null` for an unknown path.
    ///
    /// @param query the decoded parameters, which may repeat
    @Nullable String render(String path, MultiMap query) {
        RabbitMetricsWriter text = new RabbitMetricsWriter();
        switch (path) {
            case PATH -> {
                MessagingTotals.Totals now = totals.compute();
                writeQueueTotals(text, now);
                writeNode(text, now);
            }
            case PER_OBJECT -> {
                queueMetrics.writePerObject(text);
                writeNode(text, totals.compute());
            }
            case DETAILED ->
                    queueMetrics.writeDetailed(
                            text,
                            Set.copyOf(query.getAll("family")),
                            Set.copyOf(query.getAll("vhost")));
            default -> {
                return null;
            }
        }
        writeInfo(text);
        return text.toString();
    }

    private void writeInfo(RabbitMetricsWriter out) {
        out.family("untyped", "rabbitmq_build_info", "RabbitMQ & Erlang/OTP version info")
                .value(
                        RabbitMetricsWriter.labels(
                                "rabbitmq_version",
                                config.rabbitVersion(),
                                "prometheus_plugin_version",
                                config.version(),
                                "prometheus_client_version",
                                config.version(),
                                "erlang_version",
                                "none",
                                "product_version",
                                config.version(),
                                "product_name",
                                "Mainstay"),
                        1);
        out.family("untyped", "rabbitmq_identity_info", "RabbitMQ node & cluster identity info")
                .value(
                        RabbitMetricsWriter.labels(
                                "rabbitmq_node",
                                config.node(),
                                "rabbitmq_cluster",
                                config.cluster(),
                                "rabbitmq_cluster_permanent_id",
                                config.cluster()),
                        1);
    }

    private void writeNode(RabbitMetricsWriter out, MessagingTotals.Totals now) {
        ConnectionTotals connectionTotals = ConnectionTotals.of(messaging.clients());
        writeClients(out, connectionTotals);
        RabbitGlobalMetrics.write(
                out,
                messaging.traffic(),
                connectionTotals.publishers(),
                connectionTotals.consumers());
        out.gauge("rabbitmq_queues", "Queues available", now.queues());
        out.gauge("rabbitmq_consumers", "Consumers currently connected", now.consumers());
        out.counter(
                "mainstay_queue_messages_duplicates_total",
                "Duplicate messages dropped by queue deduplication",
                now.counts().duplicates());
        writeResources(out);
        writeProcess(out, connectionTotals);
    }

    /// Totals over all open connections.
    private record ConnectionTotals(
            long connections,
            long channels,
            Map<MessagingProtocol, Integer> publishers,
            Map<MessagingProtocol, Integer> consumers,
            long bytesIn,
            long bytesOut,
            long unacked,
            long unconfirmed) {

        static ConnectionTotals of(ClientConnections clients) {
            long connections = 0;
            long channels = 0;
            Map<MessagingProtocol, Integer> publishers = new EnumMap<>(MessagingProtocol.class);
            Map<MessagingProtocol, Integer> consumers = new EnumMap<>(MessagingProtocol.class);
            long bytesIn = 0;
            long bytesOut = 0;
            long unacked = 0;
            long unconfirmed = 0;
            for (ClientConnection connection : clients.connections()) {
                connections++;
                MessagingProtocol protocol = MessagingProtocol.of(connection.info().protocol());
                bytesIn += connection.info().bytesIn();
                bytesOut += connection.info().bytesOut();
                for (ChannelInfo channel : connection.channels()) {
                    channels++;
                    publishers.merge(protocol, channel.published() > 0 ? 1 : 0, Integer::sum);
                    consumers.merge(protocol, channel.consumers().size(), Integer::sum);
                    unacked += channel.unacked();
                    unconfirmed += channel.unconfirmed();
                }
            }
            return new ConnectionTotals(
                    connections,
                    channels,
                    publishers,
                    consumers,
                    bytesIn,
                    bytesOut,
                    unacked,
                    unconfirmed);
        }
    }

    private static void writeClients(RabbitMetricsWriter out, ConnectionTotals now) {
        out.gauge("rabbitmq_connections", "Connections currently open", now.connections());
        out.gauge("rabbitmq_channels", "Channels currently open", now.channels());
        out.gauge(
                "rabbitmq_connection_incoming_bytes",
                "Bytes received on open connections",
                now.bytesIn());
        out.gauge(
                "rabbitmq_connection_outgoing_bytes",
                "Bytes sent on open connections",
                now.bytesOut());
        out.gauge(
                "rabbitmq_channel_consumers",
                "Consumers on channels",
                now.consumers().values().stream().mapToLong(Integer::longValue).sum());
        out.gauge(
                "rabbitmq_channel_messages_unacked",
                "Delivered but not yet acknowledged messages",
                now.unacked());
        out.gauge(
                "rabbitmq_channel_messages_unconfirmed",
                "Published but not yet confirmed messages",
                now.unconfirmed());
    }

    /// Writes the aggregates that share their names with per-queue metrics.
    private static void writeQueueTotals(RabbitMetricsWriter out, MessagingTotals.Totals now) {
        out.gauge("rabbitmq_queue_consumers", "Consumers on queues", now.consumers());
        out.gauge(
                "rabbitmq_queue_messages_ready",
                "Messages ready to be delivered to consumers",
                now.ready());
        out.gauge(
                "rabbitmq_queue_messages_unacked",
                "Messages delivered to consumers but not yet acknowledged",
                now.unacked());
        out.gauge(
                "rabbitmq_queue_messages",
                "Sum of ready and unacknowledged messages",
                now.ready() + now.unacked());
        out.gauge(
                "rabbitmq_queue_messages_bytes",
                "Size in bytes of ready and unacknowledged messages",
                now.bytes());
        out.counter(
                "rabbitmq_queue_messages_published_total",
                "Messages published to queues",
                now.counts().published());
    }

    private void writeResources(RabbitMetricsWriter out) {
        RabbitNodeInfo info = config.nodeInfo().get();
        out.gauge(
                "rabbitmq_process_resident_memory_bytes",
                "Memory used in bytes",
                info.memoryUsedBytes());
        out.gauge(
                "rabbitmq_resident_memory_limit_bytes",
                "Memory high watermark in bytes",
                info.memoryLimitBytes());
        out.gauge(
                "rabbitmq_disk_space_available_bytes",
                "Disk space available in bytes",
                info.diskFreeBytes());
        out.gauge(
                "rabbitmq_disk_space_available_limit_bytes",
                "Free disk space low watermark in bytes",
                info.diskLimitBytes());
        writeAlarm(out, "memory_used_watermark", info.memoryAlarm());
        writeAlarm(out, "free_disk_space_watermark", info.diskAlarm());
        writeAlarm(out, "file_descriptor_limit", false);
    }

    private static void writeAlarm(RabbitMetricsWriter out, String name, boolean active) {
        out.family("untyped", "rabbitmq_alarms_" + name, "1 if this alarm is in effect")
                .value(active ? 1 : 0);
    }

    private void writeProcess(RabbitMetricsWriter out, ConnectionTotals connectionTotals) {
        RabbitNodeInfo info = config.nodeInfo().get();
        ProcessStats process = info.process();
        out.gauge(
                "rabbitmq_erlang_uptime_seconds",
                "Node uptime",
                (clock.wallMs() - info.startedMs()) / 1e3);
        out.gauge("rabbitmq_process_open_fds", "Open file descriptors", process.openFiles());
        out.gauge("rabbitmq_process_max_fds", "Open file descriptors limit", process.maxFiles());
        out.gauge(
                "rabbitmq_process_open_tcp_sockets",
                "Open TCP sockets of AMQP clients",
                connectionTotals.connections());
        out.gauge("rabbitmq_process_max_tcp_sockets", "Open TCP sockets limit", info.maxClients());
        out.gauge("rabbitmq_erlang_processes_used", "Threads of the process", process.threads());
        out.gauge(
                "rabbitmq_erlang_processes_limit",
                "Thread limit of the process",
                process.maxThreads());
        out.gauge(
                "rabbitmq_erlang_scheduler_run_queue",
                "Threads waiting for a CPU",
                process.loadAverage());
        out.counter("rabbitmq_erlang_gc_runs_total", "Garbage collection runs", process.gcCount());
        out.counter(
                "rabbitmq_erlang_gc_reclaimed_bytes_total",
                "Bytes freed by the garbage collector",
                process.collectedBytes());
        out.counter(
                "rabbitmq_io_write_bytes_total",
                "Bytes written to the journal",
                process.journalBytes());
        out.counter(
                "rabbitmq_io_sync_ops_total",
                "I/O sync operations of the journal",
                process.syncs());
        out.counter(
                "rabbitmq_io_sync_time_seconds_total",
                "Time spent in I/O sync operations of the journal",
                process.syncNanos() / 1e9);
    }
}
