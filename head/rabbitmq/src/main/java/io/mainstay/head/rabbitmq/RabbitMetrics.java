package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.ProcessFacts;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;
import io.vertx.core.MultiMap;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/// The figures of messaging under the names of RabbitMQ's Prometheus plug-in, so that its dashboards show them: summed up over queues, or ([QueueMetrics]) of each.
/// What there is nothing of here (Erlang's memory, message stores) is absent. Made anew for each scrape. Thread-safe.
public final class RabbitMetrics {

    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    static final String PATH = "/metrics";
    static final String PER_OBJECT = "/metrics/per-object";
    static final String DETAILED = "/metrics/detailed";

    private final RabbitHeadConfig config;
    private final Messaging messaging;
    private final MessagingTotals totals;
    private final QueueMetrics ofQueues;
    private final Clock clock;

    private RabbitMetrics(
            RabbitHeadConfig config, Messaging messaging, MessagingTotals totals, Clock clock) {
        this.clock = clock;
        this.config = config;
        this.messaging = messaging;
        this.totals = totals;
        this.ofQueues = new QueueMetrics(messaging);
    }

    static RabbitMetrics of(
            RabbitHeadConfig config, Messaging messaging, MessagingTotals totals, Clock clock) {
        return new RabbitMetrics(config, messaging, totals, clock);
    }

    /// The answer to a path below `/metrics`: sums, the figures of each queue in their place, or those that the query names; `null` if there is no such path.
    ///
    /// @param query parameters that may come more than once, decoded
    @Nullable String text(String path, MultiMap query) {
        MetricsText text = new MetricsText();
        switch (path) {
            case PATH -> {
                MessagingTotals.Totals now = totals.compute();
                queues(text, now);
                node(text, now);
            }
            case PER_OBJECT -> {
                ofQueues.perObject(text);
                node(text, totals.compute());
            }
            case DETAILED ->
                    ofQueues.detailed(
                            text,
                            Set.copyOf(query.getAll("family")),
                            Set.copyOf(query.getAll("vhost")));
            default -> {
                return null;
            }
        }
        info(text);
        return text.toString();
    }

    private void info(MetricsText to) {
        to.family("untyped", "rabbitmq_build_info", "RabbitMQ & Erlang/OTP version info")
                .value(
                        MetricsText.labels(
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
        to.family("untyped", "rabbitmq_identity_info", "RabbitMQ node & cluster identity info")
                .value(
                        MetricsText.labels(
                                "rabbitmq_node",
                                config.node(),
                                "rabbitmq_cluster",
                                config.cluster(),
                                "rabbitmq_cluster_permanent_id",
                                config.cluster()),
                        1);
    }

    private void node(MetricsText to, MessagingTotals.Totals now) {
        Connected connected = Connected.of(messaging.clients());
        clients(to, connected);
        GlobalMetrics.write(
                to, messaging.traffic(), now, connected.publishers(), connected.consumers());
        to.gauge("rabbitmq_queues", "Queues available", now.queues());
        to.gauge("rabbitmq_consumers", "Consumers currently connected", now.consumers());
        to.counter(
                "mainstay_queue_messages_duplicates_total",
                "Messages that a queue had and did not take again",
                now.counts().duplicates());
        resources(to);
        process(to, connected);
    }

    /// Sums over what is connected.
    private record Connected(
            long connections,
            long channels,
            long publishers,
            long consumers,
            long bytesIn,
            long bytesOut,
            long unacked,
            long unconfirmed) {

        static Connected of(ClientConnections clients) {
            long connections = 0;
            long channels = 0;
            long publishers = 0;
            long consumers = 0;
            long bytesIn = 0;
            long bytesOut = 0;
            long unacked = 0;
            long unconfirmed = 0;
            for (ClientConnection connection : clients.connections()) {
                connections++;
                bytesIn += connection.info().bytesIn();
                bytesOut += connection.info().bytesOut();
                for (ChannelInfo channel : connection.channels()) {
                    channels++;
                    publishers += channel.published() > 0 ? 1 : 0;
                    consumers += channel.consumers().size();
                    unacked += channel.unacked();
                    unconfirmed += channel.unconfirmed();
                }
            }
            return new Connected(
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

    private static void clients(MetricsText to, Connected now) {
        to.gauge("rabbitmq_connections", "Connections currently open", now.connections());
        to.gauge("rabbitmq_channels", "Channels currently open", now.channels());
        to.gauge(
                "rabbitmq_connection_incoming_bytes",
                "Bytes received on the connections that are open",
                now.bytesIn());
        to.gauge(
                "rabbitmq_connection_outgoing_bytes",
                "Bytes sent on the connections that are open",
                now.bytesOut());
        to.gauge("rabbitmq_channel_consumers", "Consumers on channels", now.consumers());
        to.gauge(
                "rabbitmq_channel_messages_unacked",
                "Delivered but not yet acknowledged messages",
                now.unacked());
        to.gauge(
                "rabbitmq_channel_messages_unconfirmed",
                "Published but not yet confirmed messages",
                now.unconfirmed());
    }

    /// What has the same names as the figures of each queue.
    private static void queues(MetricsText to, MessagingTotals.Totals now) {
        to.gauge("rabbitmq_queue_consumers", "Consumers on queues", now.consumers());
        to.gauge(
                "rabbitmq_queue_messages_ready",
                "Messages ready to be delivered to consumers",
                now.ready());
        to.gauge(
                "rabbitmq_queue_messages_unacked",
                "Messages delivered to consumers but not yet acknowledged",
                now.unacked());
        to.gauge(
                "rabbitmq_queue_messages",
                "Sum of ready and unacknowledged messages",
                now.ready() + now.unacked());
        to.gauge(
                "rabbitmq_queue_messages_bytes",
                "Size in bytes of ready and unacknowledged messages",
                now.bytes());
        to.counter(
                "rabbitmq_queue_messages_published_total",
                "Messages published to queues",
                now.counts().published());
    }

    private void resources(MetricsText to) {
        NodeFacts facts = config.facts().get();
        to.gauge(
                "rabbitmq_process_resident_memory_bytes",
                "Memory used in bytes",
                facts.memoryUsedBytes());
        to.gauge(
                "rabbitmq_resident_memory_limit_bytes",
                "Memory high watermark in bytes",
                facts.memoryLimitBytes());
        to.gauge(
                "rabbitmq_disk_space_available_bytes",
                "Disk space available in bytes",
                facts.diskFreeBytes());
        to.gauge(
                "rabbitmq_disk_space_available_limit_bytes",
                "Free disk space low watermark in bytes",
                facts.diskLimitBytes());
        alarm(to, "memory_used_watermark", facts.memoryAlarm());
        alarm(to, "free_disk_space_watermark", facts.diskAlarm());
        alarm(to, "file_descriptor_limit", false);
    }

    private static void alarm(MetricsText to, String name, boolean rings) {
        to.family("untyped", "rabbitmq_alarms_" + name, "1 if this alarm is in effect")
                .value(rings ? 1 : 0);
    }

    private void process(MetricsText to, Connected connected) {
        NodeFacts facts = config.facts().get();
        ProcessFacts process = facts.process();
        to.gauge(
                "rabbitmq_erlang_uptime_seconds",
                "Node uptime",
                (clock.wallMs() - facts.startedMs()) / 1e3);
        to.gauge("rabbitmq_process_open_fds", "Open file descriptors", process.openFiles());
        to.gauge("rabbitmq_process_max_fds", "Open file descriptors limit", process.maxFiles());
        to.gauge(
                "rabbitmq_process_open_tcp_sockets",
                "Open TCP sockets of AMQP's clients",
                connected.connections());
        to.gauge("rabbitmq_process_max_tcp_sockets", "Open TCP sockets limit", facts.maxClients());
        to.gauge("rabbitmq_erlang_processes_used", "Threads of the process", process.threads());
        to.gauge(
                "rabbitmq_erlang_processes_limit",
                "Threads that the process may have",
                process.maxThreads());
        to.gauge(
                "rabbitmq_erlang_scheduler_run_queue",
                "Threads that wait for a processor",
                process.waiting());
        to.counter(
                "rabbitmq_erlang_gc_runs_total", "Collections of garbage", process.collections());
        to.counter(
                "rabbitmq_erlang_gc_reclaimed_bytes_total",
                "Bytes freed by the garbage collector",
                process.collectedBytes());
        to.counter(
                "rabbitmq_io_write_bytes_total",
                "Bytes written to the journal",
                process.journalBytes());
        to.counter(
                "rabbitmq_io_sync_ops_total",
                "I/O sync operations of the journal",
                process.syncs());
        to.counter(
                "rabbitmq_io_sync_time_seconds_total",
                "Time that they took",
                process.syncNanos() / 1e9);
    }
}
