package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.ProtocolCounters;
import io.mainstay.messaging.api.ProtocolCounters.ConsumerEvent;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.TrafficCounters.Counter;

import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Writes RabbitMQ's `rabbitmq_global_…` metrics by protocol and queue type, and the churn counters
/// for connections, channels and queues.
final class RabbitGlobalMetrics {

    private static final String PREFIX = "rabbitmq_global_messages_";

    /// @param name the part between the prefix and `_total`
    private record PublishMetric(String name, Counter count, String help) {}

    private record DeliveryMetric(String name, List<ConsumerEvent> events, String help) {}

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
                            List.of(
                                    ConsumerEvent.CONSUME_MANUAL_ACK,
                                    ConsumerEvent.CONSUME_AUTO_ACK,
                                    ConsumerEvent.GET_MANUAL_ACK,
                                    ConsumerEvent.GET_AUTO_ACK),
                            "Messages delivered to consumers"),
                    new DeliveryMetric(
                            "delivered_consume_manual_ack",
                            List.of(ConsumerEvent.CONSUME_MANUAL_ACK),
                            "Messages delivered to consumers in manual acknowledgement mode"),
                    new DeliveryMetric(
                            "delivered_consume_auto_ack",
                            List.of(ConsumerEvent.CONSUME_AUTO_ACK),
                            "Messages delivered to consumers in automatic acknowledgement mode"),
                    new DeliveryMetric(
                            "delivered_get_manual_ack",
                            List.of(ConsumerEvent.GET_MANUAL_ACK),
                            "Messages fetched with basic.get in manual acknowledgement mode"),
                    new DeliveryMetric(
                            "delivered_get_auto_ack",
                            List.of(ConsumerEvent.GET_AUTO_ACK),
                            "Messages fetched with basic.get in automatic acknowledgement mode"),
                    new DeliveryMetric(
                            "get_empty",
                            List.of(ConsumerEvent.GET_EMPTY),
                            "Number of basic.get calls that returned no message"),
                    new DeliveryMetric(
                            "redelivered",
                            List.of(ConsumerEvent.REDELIVERED),
                            "Messages delivered with the redelivered flag"),
                    new DeliveryMetric(
                            "acknowledged",
                            List.of(ConsumerEvent.ACKED),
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
            Map<MessagingProtocol, Integer> publishers,
            Map<MessagingProtocol, Integer> consumers) {
        for (PublishMetric metric : PUBLISH_METRICS) {
            out.family("counter", PREFIX + metric.name + "_total", metric.help);
            writeByProtocol(out, protocol -> traffic.of(protocol).get(metric.count));
        }
        for (DeliveryMetric metric : DELIVERY_METRICS) {
            out.family("counter", PREFIX + metric.name + "_total", metric.help);
            for (MessagingProtocol protocol : MessagingProtocol.values()) {
                writeByQueueType(out, protocol, traffic.of(protocol), metric);
            }
        }
        out.family("gauge", "rabbitmq_global_publishers", "Channels that have published");
        writeByProtocol(out, protocol -> publishers.getOrDefault(protocol, 0));
        out.family("gauge", "rabbitmq_global_consumers", "Consumers currently connected");
        writeByProtocol(out, protocol -> consumers.getOrDefault(protocol, 0));
        out.family(
                "histogram",
                "rabbitmq_message_size_bytes",
                "Size of messages received from publishers");
        for (MessagingProtocol protocol : MessagingProtocol.values()) {
            writeSizeHistogram(out, label(protocol), traffic.of(protocol));
        }
        for (ChurnMetric metric : CHURN) {
            out.counter(
                    "rabbitmq_" + metric.name + "_total",
                    "Total number of " + metric.name.replace('_', ' '),
                    traffic.get(metric.count));
        }
    }

    private static String label(MessagingProtocol protocol) {
        return RabbitMetricsWriter.labels("protocol", RabbitJsonViews.lowerCaseName(protocol));
    }

    private static void writeByProtocol(
            RabbitMetricsWriter out, ToLongFunction<MessagingProtocol> value) {
        for (MessagingProtocol protocol : MessagingProtocol.values()) {
            out.value(label(protocol), value.applyAsLong(protocol));
        }
    }

    private static void writeByQueueType(
            RabbitMetricsWriter out,
            MessagingProtocol protocol,
            ProtocolCounters counters,
            DeliveryMetric metric) {
        for (QueueView.Type type : QueueView.Type.values()) {
            if (type != QueueView.Type.DELAYED) {
                String name = "rabbit_%s_queue".formatted(RabbitJsonViews.lowerCaseName(type));
                out.value(
                        label(protocol) + "," + RabbitMetricsWriter.labels("queue_type", name),
                        metric.events.stream().mapToLong(event -> counters.get(event, type)).sum());
            }
        }
    }

    private static void writeSizeHistogram(
            RabbitMetricsWriter out, String label, ProtocolCounters traffic) {
        long sum = 0;
        for (int i = 0; i < TrafficCounters.sizeBucketCount(); i++) {
            sum += traffic.messagesInBucket(i);
            double bound = TrafficCounters.upperBound(i);
            String upperBound = Double.isInfinite(bound) ? "+Inf" : Long.toString((long) bound);
            out.value("_bucket", label + ",le=\"" + upperBound + "\"", sum);
        }
        out.value("_count", label, sum);
        out.value("_sum", label, traffic.bytes());
    }
}
