package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.TrafficCounters.Counter;
import io.mainstay.messaging.service.MessagingTotals;

import java.util.List;
import java.util.function.ToLongFunction;

/// Writes RabbitMQ's `rabbitmq_global_…` metrics by protocol and queue type, and the churn counters
/// for connections, channels and queues.
final class RabbitGlobalMetrics {

    private static final String PREFIX = "rabbitmq_global_messages_";
    private static final String PROTOCOL = RabbitMetricsWriter.labels("protocol", "amqp091");

    /// @param name the part between the prefix and `_total`
    private record PublishMetric(String name, Counter count, String help) {}

    private record DeliveryMetric(String name, ToLongFunction<MessageCounts> count, String help) {}

    private static final List<PublishMetric> PUBLISH_METRICS =
            List.of(
                    new PublishMetric(
                            "received", Counter.RECEIVED, "Messages received from publishers"),
                    new PublishMetric(
                            "received_confirm",
                            Counter.RECEIVED_CONFIRM,
                            "Messages received from publishers in confirm mode"),
                    new PublishMetric(
                            "routed",
                            Counter.ROUTED,
                            "Messages routed to queues or streams, counted once per destination"),
                    new PublishMetric(
                            "unroutable_dropped",
                            Counter.DROPPED,
                            "Unroutable messages that were dropped"),
                    new PublishMetric(
                            "unroutable_returned",
                            Counter.RETURNED,
                            "Unroutable messages that were returned to publishers"),
                    new PublishMetric(
                            "confirmed", Counter.CONFIRMED, "Messages confirmed to publishers"));

    private static final List<DeliveryMetric> DELIVERY_METRICS =
            List.of(
                    new DeliveryMetric(
                            "delivered",
                            MessageCounts::delivered,
                            "Messages delivered to consumers"),
                    new DeliveryMetric(
                            "delivered_consume_manual_ack",
                            MessageCounts::deliveredWithManualAck,
                            "Messages delivered to consumers in manual acknowledgement mode"),
                    new DeliveryMetric(
                            "delivered_consume_auto_ack",
                            MessageCounts::deliveredNoAck,
                            "Messages delivered to consumers in automatic acknowledgement mode"),
                    new DeliveryMetric(
                            "delivered_get_manual_ack",
                            MessageCounts::got,
                            "Messages fetched with basic.get in manual acknowledgement mode"),
                    new DeliveryMetric(
                            "delivered_get_auto_ack",
                            MessageCounts::gotNoAck,
                            "Messages fetched with basic.get in automatic acknowledgement mode"),
                    new DeliveryMetric(
                            "get_empty",
                            MessageCounts::getEmpty,
                            "Number of basic.get calls that returned no message"),
                    new DeliveryMetric(
                            "redelivered",
                            MessageCounts::redelivered,
                            "Messages delivered with the redelivered flag"),
                    new DeliveryMetric(
                            "acknowledged",
                            MessageCounts::ackedByClients,
                            "Messages acknowledged by clients"));

    private record ChurnMetric(String name, Counter count) {}

    private static final List<ChurnMetric> CHURN =
            List.of(
                    new ChurnMetric("connections_opened", Counter.CONNECTIONS_OPENED),
                    new ChurnMetric("connections_closed", Counter.CONNECTIONS_CLOSED),
                    new ChurnMetric("channels_opened", Counter.CHANNELS_OPENED),
                    new ChurnMetric("channels_closed", Counter.CHANNELS_CLOSED),
                    new ChurnMetric("queues_declared", Counter.QUEUES_DECLARED),
                    new ChurnMetric("queues_created", Counter.QUEUES_CREATED),
                    new ChurnMetric("queues_deleted", Counter.QUEUES_DELETED));

    private RabbitGlobalMetrics() {}

    /// @param publishers the number of open channels that have published
    /// @param consumers the current number of consumers
    static void write(
            RabbitMetricsWriter out,
            TrafficCounters traffic,
            MessagingTotals.Totals now,
            long publishers,
            long consumers) {
        for (PublishMetric metric : PUBLISH_METRICS) {
            out.family("counter", PREFIX + metric.name + "_total", metric.help)
                    .value(PROTOCOL, traffic.get(metric.count));
        }
        for (DeliveryMetric metric : DELIVERY_METRICS) {
            out.family("counter", PREFIX + metric.name + "_total", metric.help);
            for (QueueView.Type type : QueueView.Type.values()) {
                if (type != QueueView.Type.DELAYED) {
                    MessageCounts counts = now.byType().getOrDefault(type, MessageCounts.NONE);
                    out.value(labels(type), metric.count.applyAsLong(counts));
                }
            }
        }
        out.family("gauge", "rabbitmq_global_publishers", "Channels that have published")
                .value(PROTOCOL, publishers);
        out.family("gauge", "rabbitmq_global_consumers", "Consumers currently connected")
                .value(PROTOCOL, consumers);
        writeSizeHistogram(out, traffic);
        for (ChurnMetric metric : CHURN) {
            out.counter(
                    "rabbitmq_" + metric.name + "_total",
                    "Total number of " + metric.name.replace('_', ' '),
                    traffic.get(metric.count));
        }
    }

    private static String labels(QueueView.Type type) {
        return RabbitMetricsWriter.labels(
                "protocol",
                "amqp091",
                "queue_type",
                "rabbit_%s_queue".formatted(RabbitJsonViews.lowerCaseName(type)));
    }

    private static void writeSizeHistogram(RabbitMetricsWriter out, TrafficCounters traffic) {
        out.family(
                "histogram",
                "rabbitmq_message_size_bytes",
                "Size of messages received from publishers");
        long sum = 0;
        for (int i = 0; i < TrafficCounters.sizeBucketCount(); i++) {
            sum += traffic.messagesInBucket(i);
            double bound = TrafficCounters.upperBound(i);
            String upperBound = Double.isInfinite(bound) ? "+Inf" : Long.toString((long) bound);
            out.value("_bucket", PROTOCOL + ",le=\"" + upperBound + "\"", sum);
        }
        out.value("_count", PROTOCOL, sum);
        out.value("_sum", PROTOCOL, traffic.bytes());
    }
}
