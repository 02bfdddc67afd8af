package io.mainstay.head.rabbitmq;

import io.mainstay.head.rabbitmq.RabbitNodeInfo.Listener;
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

/// Handles node-level endpoints: the overview, nodes, names, versions, and the probes that tools
/// send on startup.
final class RabbitNodeCalls {

    static final List<String> EXCHANGE_TYPES =
            List.of(
                    "direct",
                    "fanout",
                    "headers",
                    "topic",
                    "x-consistent-hash",
                    "x-delayed-message");

    private RabbitNodeCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get("/api", RequiredUserTag.MANAGEMENT, RabbitNodeCalls::home),
                ManagementRoute.get(
                        "/api/overview", RequiredUserTag.MANAGEMENT, RabbitNodeCalls::overview),
                ManagementRoute.get(
                        "/api/cluster-name",
                        RequiredUserTag.MANAGEMENT,
                        RabbitNodeCalls::clusterName),
                ManagementRoute.put(
                        "/api/cluster-name",
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitNodeCalls::setClusterName),
                ManagementRoute.get(
                        "/api/nodes", RequiredUserTag.MONITORING, RabbitClusterNodeCalls::list),
                ManagementRoute.get(
                        "/api/nodes/{node}",
                        RequiredUserTag.MONITORING,
                        RabbitClusterNodeCalls::show),
                ManagementRoute.get(
                        "/api/version", RequiredUserTag.MANAGEMENT, RabbitNodeCalls::version),
                ManagementRoute.get(
                        "/api/extensions",
                        RequiredUserTag.MANAGEMENT,
                        r -> r.respondList(List.of())),
                ManagementRoute.get("/api/auth", RequiredUserTag.NONE, RabbitNodeCalls::auth),
                ManagementRoute.get(
                        RabbitMetrics.PATH,
                        RequiredUserTag.MONITORING_TOTALS,
                        RabbitNodeCalls::metrics),
                ManagementRoute.get(
                        RabbitMetrics.PER_OBJECT,
                        RequiredUserTag.MONITORING,
                        RabbitNodeCalls::metrics),
                ManagementRoute.get(
                        RabbitMetrics.DETAILED,
                        RequiredUserTag.MONITORING,
                        RabbitNodeCalls::metrics));
    }

    /// RabbitMQ serves its API documentation here. Tools check that the path exists.
    private static void home(RabbitRequest request) {
        request.respond(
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
                clients -> overview(request, RabbitConnectionCalls.requireComplete(clients)));
    }

    private static void overview(RabbitRequest request, List<ClientConnection> clients)
            throws ManagementApiException {
        ManagementServices services = request.services();
        RabbitHeadConfig config = services.config();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("management_version", config.rabbitVersion());
        fields.put("rates_mode", "basic");
        fields.put("exchange_types", namedEntries(EXCHANGE_TYPES));
        fields.put("product_version", config.version());
        fields.put("product_name", "Mainstay");
        fields.put("rabbitmq_version", config.rabbitVersion());
        fields.put("cluster_name", config.cluster());
        fields.put("erlang_version", "none");
        fields.put("erlang_full_version", "none: " + "Java " + Runtime.version());
        fields.put("disable_stats", false);
        fields.put("enable_queue_totals", false);
        fields.put("default_queue_type", "classic");
        putTotals(fields, services);
        fields.put("object_totals", objectTotals(request, clients));
        fields.put("statistics_db_event_queue", 0);
        fields.put("node", config.node());
        List<Map<String, Object>> listeners = new ArrayList<>();
        List<Map<String, Object>> contexts = new ArrayList<>();
        for (Listener listener : config.nodeInfo().get().listeners()) {
            listeners.add(listenerJson(listener, config.node()));
            if (listener.protocol().startsWith("http")
                    && !listener.protocol().startsWith("http/web-")) {
                contexts.add(contextJson(listener, config.node()));
            }
        }
        fields.put("listeners", listeners);
        fields.put("contexts", contexts);
        request.respondItem(fields);
    }

    private static void putTotals(
            Map<String, @Nullable Object> fields, ManagementServices services) {
        MessagingTotals totals = services.totals();
        MessagingTotals.Totals now = totals.compute();
        fields.put("message_stats", messageStats(services, totals, now));
        Map<String, @Nullable Object> queues = new LinkedHashMap<>();
        putRate(queues, "messages", totals, now, it -> it.ready() + it.unacked());
        putRate(queues, "messages_ready", totals, now, MessagingTotals.Totals::ready);
        putRate(queues, "messages_unacknowledged", totals, now, MessagingTotals.Totals::unacked);
        fields.put("queue_totals", queues);
        Map<String, @Nullable Object> churn = new LinkedHashMap<>();
        putTraffic(churn, "channel_closed", Counter.CHANNELS_CLOSED, services);
        putTraffic(churn, "channel_created", Counter.CHANNELS_OPENED, services);
        putTraffic(churn, "connection_closed", Counter.CONNECTIONS_CLOSED, services);
        putTraffic(churn, "connection_created", Counter.CONNECTIONS_OPENED, services);
        putTraffic(churn, "queue_created", Counter.QUEUES_CREATED, services);
        putTraffic(churn, "queue_declared", Counter.QUEUES_DECLARED, services);
        putTraffic(churn, "queue_deleted", Counter.QUEUES_DELETED, services);
        fields.put("churn_rates", churn);
    }

    private static Map<String, @Nullable Object> messageStats(
            ManagementServices services, MessagingTotals totals, MessagingTotals.Totals now) {
        Map<String, @Nullable Object> stats = new LinkedHashMap<>();
        putRate(stats, "ack", totals, now, it -> it.counts().ackedByClients());
        putTraffic(stats, "confirm", Counter.CONFIRMED, services);
        putRate(stats, "deliver", totals, now, it -> it.counts().deliveredWithManualAck());
        putRate(stats, "deliver_get", totals, now, it -> it.counts().delivered());
        putRate(stats, "deliver_no_ack", totals, now, it -> it.counts().deliveredNoAck());
        putTraffic(stats, "drop_unroutable", Counter.DROPPED, services);
        putRate(stats, "get", totals, now, it -> it.counts().got());
        putRate(stats, "get_empty", totals, now, it -> it.counts().getEmpty());
        putRate(stats, "get_no_ack", totals, now, it -> it.counts().gotNoAck());
        putTraffic(stats, "publish", Counter.RECEIVED, services);
        putRate(stats, "redeliver", totals, now, it -> it.counts().redelivered());
        putTraffic(stats, "return_unroutable", Counter.RETURNED, services);
        return stats;
    }

    private static void putRate(
            Map<String, @Nullable Object> fields,
            String name,
            MessagingTotals totals,
            MessagingTotals.Totals now,
            ToLongFunction<MessagingTotals.Totals> metric) {
        RabbitJsonViews.putWithRate(
                fields, name, metric.applyAsLong(now), totals.rate(now, metric));
    }

    private static void putTraffic(
            Map<String, @Nullable Object> fields,
            String name,
            Counter count,
            ManagementServices services) {
        MessagingTotals totals = services.totals();
        long value = services.messaging().traffic().get(count);
        RabbitJsonViews.putWithRate(fields, name, value, totals.rate(count, value));
    }

    private static Map<String, Object> objectTotals(
            RabbitRequest request, List<ClientConnection> clients) {
        ManagementServices services = request.services();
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
        for (VhostView vhost : request.visibleVhosts()) {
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

    static List<Map<String, Object>> namedEntries(List<String> names) {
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

    private static Map<String, Object> listenerJson(Listener listener, String node) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", node);
        fields.put("protocol", listener.protocol());
        fields.put("ip_address", listener.host());
        fields.put("port", listener.port());
        fields.put("socket_opts", Map.of());
        return fields;
    }

    private static Map<String, Object> contextJson(Listener listener, String node) {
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

    private static void clusterName(RabbitRequest request) {
        request.respond(200, Map.of("name", request.services().config().cluster()));
    }

    private static void setClusterName(RabbitRequest request) throws ManagementApiException {
        throw ManagementApiException.badRequest(
                "The cluster name cannot be changed through this API: set it in the node configuration");
    }

    private static void version(RabbitRequest request) {
        request.respond(200, request.services().config().rabbitVersion());
    }

    private static void auth(RabbitRequest request) {
        request.respond(200, Map.of("oauth_enabled", false, "enable_uaa", false));
    }

    private static void metrics(RabbitRequest request) throws ManagementApiException {
        String text =
                request.services().metrics().render(request.http().path(), request.http().params());
        if (text == null) {
            throw ManagementApiException.notFound();
        }
        request.http().response().putHeader("Content-Type", RabbitMetrics.CONTENT_TYPE).end(text);
    }
}
