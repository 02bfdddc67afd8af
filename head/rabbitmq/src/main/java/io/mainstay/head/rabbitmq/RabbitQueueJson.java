package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueDetails;
import io.mainstay.messaging.api.QueuePlacement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.service.MessagingTotals;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Builds RabbitMQ's JSON representation of a queue.
final class RabbitQueueJson {

    private RabbitQueueJson() {}

    static Map<String, @Nullable Object> of(
            QueueView queue, VhostView vhost, ManagementServices services) {
        QueuePlacement place = services.messaging().placement(queue);
        String localNode = services.config().node();
        String node =
                place == null
                        ? localNode
                        : place.leader() == null ? "" : rabbitNodeName(place.leader());
        boolean up = services.messaging().isAvailable(queue);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("arguments", FieldTableJson.toJson(queue.arguments()));
        fields.put("auto_delete", queue.autoDelete());
        fields.put("durable", queue.durable());
        fields.put("effective_policy_definition", effectivePolicy(queue, vhost));
        fields.put("exclusive", queue.isExclusive());
        if (queue.isExclusive()) {
            fields.put("owner_pid_details", Map.of("name", ownerName(queue, services)));
        }
        if (up) {
            putStats(fields, queue, services);
        }
        fields.put("name", queue.name());
        fields.put("node", node);
        fields.put("operator_policy", nullIfEmpty(queue.operatorPolicy()));
        fields.put("policy", nullIfEmpty(queue.policy()));
        fields.put("state", up ? "running" : "down");
        fields.put("type", RabbitJsonViews.lowerCaseName(queue.type()));
        if (queue.type() != QueueView.Type.CLASSIC) {
            fields.put("leader", node);
            fields.put(
                    "members",
                    place == null ? List.of(localNode) : rabbitNodeNames(place.members()));
            fields.put(
                    "online",
                    place != null
                            ? rabbitNodeNames(place.online())
                            : up ? List.of(localNode) : List.of());
        }
        fields.put("vhost", queue.vhost());
        return fields;
    }

    private static List<String> rabbitNodeNames(List<String> nodes) {
        return nodes.stream().map(RabbitQueueJson::rabbitNodeName).toList();
    }

    /// Formats a node name as RabbitMQ does.
    static String rabbitNodeName(String node) {
        return "rabbit@" + node;
    }

    /// Adds the queue's stats. They are unknown for a queue that is down, and are then omitted, as
    /// in RabbitMQ.
    private static void putStats(
            Map<String, @Nullable Object> fields, QueueView queue, ManagementServices services) {
        QueueStats stats = services.messaging().stats(queue);
        QueueDetails details = stats.details();
        RateWriter rates = new RateWriter(queue, stats, services.totals());
        double capacity = services.totals().consumerCapacity(queue, stats);
        fields.put("consumers", stats.consumers());
        fields.put("consumer_capacity", capacity);
        fields.put("consumer_utilisation", capacity);
        fields.put("head_message_timestamp", details.headMs() < 0 ? null : details.headMs() / 1000);
        fields.put("memory", 0);
        long messages = stats.ready() + stats.unacked();
        fields.put("message_bytes", stats.bytes());
        fields.put("message_bytes_ready", details.readyBytes());
        fields.put("message_bytes_unacknowledged", stats.bytes() - details.readyBytes());
        fields.put("message_bytes_persistent", queue.durable() ? stats.bytes() : 0);
        fields.put("message_bytes_ram", 0);
        fields.put("message_bytes_paged_out", stats.bytes());
        fields.put("messages_persistent", queue.durable() ? messages : 0);
        fields.put("messages_ram", 0);
        fields.put("messages_ready_ram", 0);
        fields.put("messages_unacknowledged_ram", 0);
        fields.put("messages_paged_out", messages);
        fields.put("message_stats", messageStats(rates));
        rates.put(fields, "messages", now -> now.ready() + now.unacked());
        rates.put(fields, "messages_ready", QueueStats::ready);
        rates.put(fields, "messages_unacknowledged", QueueStats::unacked);
    }

    /// Adds queue stats, each with its rate.
    private record RateWriter(QueueView queue, QueueStats stats, MessagingTotals totals) {
        void put(
                Map<String, @Nullable Object> fields,
                String name,
                ToLongFunction<QueueStats> metric) {
            RabbitJsonViews.putWithRate(
                    fields, name, metric.applyAsLong(stats), totals.rate(queue, stats, metric));
        }
    }

    private static String ownerName(QueueView queue, ManagementServices services) {
        ClientConnection connection = services.messaging().clients().connection(queue.owner());
        return connection == null ? "" : connection.info().name();
    }

    private static @Nullable String nullIfEmpty(String name) {
        return name.isEmpty() ? null : name;
    }

    /// Merges the effective policy and operator policy. If both set a key, the operator policy's
    /// limit applies.
    private static Map<String, @Nullable Object> effectivePolicy(QueueView queue, VhostView vhost) {
        Map<String, @Nullable Object> merged = new LinkedHashMap<>();
        for (boolean operator : new boolean[] {false, true}) {
            String name = operator ? queue.operatorPolicy() : queue.policy();
            for (PolicyView policy : vhost.policies()) {
                if (!name.isEmpty()
                        && policy.operator() == operator
                        && policy.name().equals(name)) {
                    FieldTableJson.toJson(policy.definition())
                            .forEach(
                                    (key, value) ->
                                            merged.merge(
                                                    key,
                                                    orEmpty(value),
                                                    RabbitQueueJson::mergeWithOperatorValue));
                }
            }
        }
        return merged;
    }

    private static Object orEmpty(@Nullable Object value) {
        return value == null ? "" : value;
    }

    private static Object mergeWithOperatorValue(Object policyValue, Object operatorValue) {
        return policyValue instanceof Number a && operatorValue instanceof Number b
                ? Math.min(a.longValue(), b.longValue())
                : operatorValue;
    }

    private static Map<String, @Nullable Object> messageStats(RateWriter rates) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        rates.put(fields, "ack", QueueStats::ackedByClients);
        rates.put(fields, "deliver", QueueStats::deliveredWithManualAck);
        rates.put(fields, "deliver_get", QueueStats::delivered);
        rates.put(fields, "deliver_no_ack", now -> now.details().deliveredNoAck());
        rates.put(fields, "get", now -> now.details().got());
        rates.put(fields, "get_empty", now -> now.details().getEmpty());
        rates.put(fields, "get_no_ack", now -> now.details().gotNoAck());
        rates.put(fields, "publish", QueueStats::published);
        rates.put(fields, "redeliver", QueueStats::redelivered);
        return fields;
    }
}
