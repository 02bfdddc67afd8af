package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.ProcessFacts;
import io.mainstay.head.rabbitmq.NodeFacts.Listener;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.TrafficCounters.Counter;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.service.MessagingTotals;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// The node as a whole: overview, nodes, names and versions, and what tools ask for before they begin.
final class NodeCalls {

    private static final List<String> EXCHANGE_TYPES =
            List.of(
                    "direct",
                    "fanout",
                    "headers",
                    "topic",
                    "x-consistent-hash",
                    "x-delayed-message");
    private static final List<String> MECHANISMS = List.of("PLAIN", "AMQPLAIN");

    private NodeCalls() {}

    static List<Route> routes() {
        return List.of(
                Route.get("/api", Need.MANAGEMENT, NodeCalls::home),
                Route.get("/api/overview", Need.MANAGEMENT, NodeCalls::overview),
                Route.get("/api/cluster-name", Need.MANAGEMENT, NodeCalls::clusterName),
                Route.put("/api/cluster-name", Need.ADMINISTRATOR, NodeCalls::nameCluster),
                Route.get("/api/nodes", Need.MONITORING, r -> r.list(List.of(node(r)))),
                Route.get("/api/nodes/{node}", Need.MONITORING, NodeCalls::oneNode),
                Route.get("/api/version", Need.MANAGEMENT, NodeCalls::version),
                Route.get("/api/extensions", Need.MANAGEMENT, r -> r.list(List.of())),
                Route.get("/api/auth", Need.ANYBODY, NodeCalls::auth),
                Route.get(RabbitMetrics.PATH, Need.MONITORING, NodeCalls::metrics),
                Route.get(RabbitMetrics.PER_OBJECT, Need.MONITORING, NodeCalls::metrics),
                Route.get(RabbitMetrics.DETAILED, Need.MONITORING, NodeCalls::metrics));
    }

    /// At RabbitMQ a page about this API; tools ask whether it is there.
    private static void home(RabbitRequest request) {
        request.answer(
                200,
                Map.of(
                        "product_name",
                        "Mainstay",
                        "rabbitmq_version",
                        request.services().config().rabbitVersion(),
                        "console",
                        request.services().adminUrl().get()));
    }

    private static void overview(RabbitRequest request) {
        request.await(
                request.services().messaging().clients().clusterConnections(),
                clients -> overview(request, clients));
    }

    private static void overview(RabbitRequest request, List<ClientConnection> clients)
            throws RefusedException {
        Services services = request.services();
        RabbitHeadConfig config = services.config();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("management_version", config.rabbitVersion());
        fields.put("rates_mode", "basic");
        fields.put("exchange_types", named(EXCHANGE_TYPES));
        fields.put("product_version", config.version());
        fields.put("product_name", "Mainstay");
        fields.put("rabbitmq_version", config.rabbitVersion());
        fields.put("cluster_name", config.cluster());
        fields.put("erlang_version", "none");
        fields.put("erlang_full_version", "none: " + "Java " + Runtime.version());
        fields.put("disable_stats", false);
        fields.put("enable_queue_totals", false);
        fields.put("default_queue_type", "classic");
        totals(fields, services);
        fields.put("object_totals", objects(request, clients));
        fields.put("statistics_db_event_queue", 0);
        fields.put("node", config.node());
        List<Map<String, Object>> listeners = new ArrayList<>();
        List<Map<String, Object>> contexts = new ArrayList<>();
        for (Listener listener : config.facts().get().listeners()) {
            listeners.add(listener(listener, config.node()));
            if (listener.protocol().startsWith("http")) {
                contexts.add(context(listener, config.node()));
            }
        }
        fields.put("listeners", listeners);
        fields.put("contexts", contexts);
        request.item(fields);
    }

    private static void totals(Map<String, @Nullable Object> fields, Services services) {
        MessagingTotals totals = services.totals();
        MessagingTotals.Totals now = totals.compute();
        fields.put("message_stats", stats(services, totals, now));
        Map<String, @Nullable Object> queues = new LinkedHashMap<>();
        put(queues, "messages", totals, now, it -> it.ready() + it.unacked());
        put(queues, "messages_ready", totals, now, MessagingTotals.Totals::ready);
        put(queues, "messages_unacknowledged", totals, now, MessagingTotals.Totals::unacked);
        fields.put("queue_totals", queues);
        Map<String, @Nullable Object> churn = new LinkedHashMap<>();
        traffic(churn, "channel_closed", Counter.CHANNELS_CLOSED, services);
        traffic(churn, "channel_created", Counter.CHANNELS_OPENED, services);
        traffic(churn, "connection_closed", Counter.CONNECTIONS_CLOSED, services);
        traffic(churn, "connection_created", Counter.CONNECTIONS_OPENED, services);
        traffic(churn, "queue_created", Counter.QUEUES_CREATED, services);
        traffic(churn, "queue_declared", Counter.QUEUES_DECLARED, services);
        traffic(churn, "queue_deleted", Counter.QUEUES_DELETED, services);
        fields.put("churn_rates", churn);
    }

    private static Map<String, @Nullable Object> stats(
            Services services, MessagingTotals totals, MessagingTotals.Totals now) {
        Map<String, @Nullable Object> stats = new LinkedHashMap<>();
        put(stats, "ack", totals, now, it -> it.counts().ackedByClients());
        traffic(stats, "confirm", Counter.CONFIRMED, services);
        put(stats, "deliver", totals, now, it -> it.counts().deliveredWithManualAck());
        put(stats, "deliver_get", totals, now, it -> it.counts().delivered());
        put(stats, "deliver_no_ack", totals, now, it -> it.counts().deliveredNoAck());
        traffic(stats, "drop_unroutable", Counter.DROPPED, services);
        put(stats, "get", totals, now, it -> it.counts().got());
        put(stats, "get_empty", totals, now, it -> it.counts().getEmpty());
        put(stats, "get_no_ack", totals, now, it -> it.counts().gotNoAck());
        traffic(stats, "publish", Counter.RECEIVED, services);
        put(stats, "redeliver", totals, now, it -> it.counts().redelivered());
        traffic(stats, "return_unroutable", Counter.RETURNED, services);
        return stats;
    }

    private static void put(
            Map<String, @Nullable Object> fields,
            String name,
            MessagingTotals totals,
            MessagingTotals.Totals now,
            ToLongFunction<MessagingTotals.Totals> figure) {
        Shapes.counted(fields, name, figure.applyAsLong(now), totals.rate(now, figure));
    }

    private static void traffic(
            Map<String, @Nullable Object> fields, String name, Counter count, Services services) {
        MessagingTotals totals = services.totals();
        long value = services.messaging().traffic().get(count);
        Shapes.counted(fields, name, value, totals.rate(count, value));
    }

    private static Map<String, Object> objects(
            RabbitRequest request, List<ClientConnection> clients) {
        Services services = request.services();
        long channels = 0;
        long consumers = 0;
        long connections = 0;
        for (ClientConnection connection : clients) {
            connections++;
            for (var channel : connection.channels()) {
                channels++;
                consumers += channel.consumers().size();
            }
        }
        long exchanges = 0;
        long queues = 0;
        for (VhostView vhost : request.vhosts()) {
            exchanges += vhost.exchanges().size();
            queues += vhost.queues().size();
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("channels", channels);
        fields.put("connections", connections);
        fields.put("consumers", consumers);
        fields.put("exchanges", exchanges);
        fields.put("queues", queues);
        return fields;
    }

    private static List<Map<String, Object>> named(List<String> names) {
        List<Map<String, Object>> items = new ArrayList<>();
        for (String name : names) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", name);
            fields.put("description", "");
            fields.put("enabled", true);
            items.add(fields);
        }
        return items;
    }

    private static Map<String, Object> listener(Listener listener, String node) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", node);
        fields.put("protocol", listener.protocol());
        fields.put("ip_address", listener.host());
        fields.put("port", listener.port());
        fields.put("socket_opts", Map.of());
        return fields;
    }

    private static Map<String, Object> context(Listener listener, String node) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("ssl_opts", List.of());
        fields.put("node", node);
        fields.put(
                "description",
                listener.protocol().equals("http/prometheus")
                        ? "RabbitMQ Prometheus"
                        : "RabbitMQ Management");
        fields.put("path", "/");
        fields.put("ip", listener.host());
        fields.put("port", Integer.toString(listener.port()));
        return fields;
    }

    private static Map<String, @Nullable Object> node(RabbitRequest request) {
        RabbitHeadConfig config = request.services().config();
        NodeFacts facts = config.facts().get();
        int processors = Runtime.getRuntime().availableProcessors();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", config.node());
        fields.put("type", "disc");
        fields.put("running", true);
        fields.put("being_drained", false);
        fields.put("os_pid", Long.toString(ProcessHandle.current().pid()));
        measured(fields, "mem_used", facts.memoryUsedBytes(), request);
        fields.put("mem_limit", facts.memoryLimitBytes());
        fields.put("mem_alarm", facts.memoryAlarm());
        measured(fields, "disk_free", facts.diskFreeBytes(), request);
        fields.put("disk_free_limit", facts.diskLimitBytes());
        fields.put("disk_free_alarm", facts.diskAlarm());
        fields.put("uptime", request.services().clock().wallMs() - facts.startedMs());
        ProcessFacts process = facts.process();
        fields.put("fd_total", process.maxFiles());
        measured(fields, "fd_used", process.openFiles(), request);
        fields.put("sockets_total", facts.maxClients());
        measured(
                fields,
                "sockets_used",
                request.services().messaging().clients().connections().size(),
                request);
        fields.put("proc_total", process.maxThreads());
        measured(fields, "proc_used", process.threads(), request);
        fields.put("mem_calculation_strategy", "allocated");
        measured(fields, "gc_num", process.collections(), request);
        measured(fields, "gc_bytes_reclaimed", process.collectedBytes(), request);
        measured(fields, "io_write_bytes", process.journalBytes(), request);
        measured(fields, "io_sync_count", process.syncs(), request);
        fields.put(
                "io_sync_avg_time",
                process.syncs() == 0 ? 0 : process.syncNanos() / 1e6 / process.syncs());
        fields.put("run_queue", Math.max(0, process.waiting()));
        fields.put("processors", processors);
        fields.put("rates_mode", "basic");
        fields.put("exchange_types", named(EXCHANGE_TYPES));
        fields.put("auth_mechanisms", named(MECHANISMS));
        fields.put("applications", List.of());
        fields.put("contexts", List.of());
        fields.put("partitions", List.of());
        fields.put("config_files", List.of());
        fields.put("log_files", List.of());
        fields.put("enabled_plugins", List.of());
        fields.put("cluster_links", List.of());
        return fields;
    }

    /// With its rate, which RabbitMQ has of these.
    private static void measured(
            Map<String, @Nullable Object> fields, String name, long value, RabbitRequest request) {
        Shapes.counted(fields, name, value, "node", request.services());
    }

    /// The path names a node that there is.
    static void checkNode(RabbitRequest request) throws RefusedException {
        if (!request.name("node").equals(request.services().config().node())) {
            throw RefusedException.notFound();
        }
    }

    private static void oneNode(RabbitRequest request) throws RefusedException {
        checkNode(request);
        Map<String, @Nullable Object> fields = node(request);
        if (request.flag("memory")) {
            fields.put(
                    "memory",
                    MemoryCalls.inBytes(
                            request.services().config().facts().get().process().memory()));
        }
        request.item(fields);
    }

    private static void clusterName(RabbitRequest request) {
        request.answer(200, Map.of("name", request.services().config().cluster()));
    }

    private static void nameCluster(RabbitRequest request) throws RefusedException {
        throw RefusedException.bad("the cluster's name is that of the node's configuration");
    }

    private static void version(RabbitRequest request) {
        request.answer(200, request.services().config().rabbitVersion());
    }

    private static void auth(RabbitRequest request) {
        request.answer(200, Map.of("oauth_enabled", false, "enable_uaa", false));
    }

    private static void metrics(RabbitRequest request) throws RefusedException {
        String text =
                request.services().metrics().text(request.http().path(), request.http().params());
        if (text == null) {
            throw RefusedException.notFound();
        }
        request.http().response().putHeader("Content-Type", RabbitMetrics.CONTENT_TYPE).end(text);
    }
}
