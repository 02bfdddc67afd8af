package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.TrafficCounters.Counter;
import io.mainstay.messaging.service.MessagingTotals;

import java.util.List;
import java.util.function.ToLongFunction;

/// What RabbitMQ counts for each protocol and type of queue, `rabbitmq_global_…`, and what comes and goes.
final class GlobalMetrics {

    private static final String PREFIX = "rabbitmq_global_messages_";
    private static final String PROTOCOL = MetricsText.labels("protocol", "amqp091");

    /// @param name between the prefix and `_total`
    private record Received(String name, Counter count, String help) {}

    private record Given(String name, ToLongFunction<MessageCounts> count, String help) {}

    private static final List<Received> RECEIVED =
            List.of(
                    new Received("received", Counter.RECEIVED, "Messages received from publishers"),
                    new Received(
                            "received_confirm",
                            Counter.RECEIVED_CONFIRM,
                            "Messages received from publishers who wait for confirms"),
                    new Received(
                            "routed",
                            Counter.ROUTED,
                            "Messages routed to queues or streams, once for each"),
                    new Received(
                            "unroutable_dropped",
                            Counter.DROPPED,
                            "Messages that reached no queue and were dropped"),
                    new Received(
                            "unroutable_returned",
                            Counter.RETURNED,
                            "Messages that reached no queue and were returned"),
                    new Received("confirmed", Counter.CONFIRMED, "Messages confirmed to publishers"));

    private static final List<Given> GIVEN =
            List.of(
                    new Given(
                            "delivered",
                            MessageCounts::delivered,
                            "Messages delivered to consumers"),
                    new Given(
                            "delivered_consume_manual_ack",
                            MessageCounts::deliveredWithManualAck,
                            "Messages delivered to consumers who acknowledge"),
                    new Given(
                            "delivered_consume_auto_ack",
                            MessageCounts::deliveredNoAck,
                            "Messages delivered to consumers who need not acknowledge"),
                    new Given(
                            "delivered_get_manual_ack",
                            MessageCounts::got,
                            "Messages taken by basic.get and to be acknowledged"),
                    new Given(
                            "delivered_get_auto_ack",
                            MessageCounts::gotNoAck,
                            "Messages taken by basic.get and settled with that"),
                    new Given(
                            "get_empty",
                            MessageCounts::getEmpty,
                            "basic.get that found no message"),
                    new Given(
                            "redelivered",
                            MessageCounts::redelivered,
                            "Messages delivered that may have been delivered before"),
                    new Given(
                            "acknowledged",
                            MessageCounts::ackedByClients,
                            "Messages acknowledged by clients"));

    private record Churn(String name, Counter count) {}

    private static final List<Churn> CHURN =
            List.of(
                    new Churn("connections_opened", Counter.CONNECTIONS_OPENED),
                    new Churn("connections_closed", Counter.CONNECTIONS_CLOSED),
                    new Churn("channels_opened", Counter.CHANNELS_OPENED),
                    new Churn("channels_closed", Counter.CHANNELS_CLOSED),
                    new Churn("queues_declared", Counter.QUEUES_DECLARED),
                    new Churn("queues_created", Counter.QUEUES_CREATED),
                    new Churn("queues_deleted", Counter.QUEUES_DELETED));

    private GlobalMetrics() {}

    /// @param publishers channels that are open and have published
    /// @param consumers that are there
    static void write(
            MetricsText to,
            TrafficCounters traffic,
            MessagingTotals.Totals now,
            long publishers,
            long consumers) {
        for (Received one : RECEIVED) {
            to.family("counter", PREFIX + one.name + "_total", one.help)
                    .value(PROTOCOL, traffic.get(one.count));
        }
        for (Given one : GIVEN) {
            to.family("counter", PREFIX + one.name + "_total", one.help);
            for (QueueView.Type type : QueueView.Type.values()) {
                if (type != QueueView.Type.DELAYED) {
                    MessageCounts counts = now.byType().getOrDefault(type, MessageCounts.NONE);
                    to.value(labels(type), one.count.applyAsLong(counts));
                }
            }
        }
        to.family("gauge", "rabbitmq_global_publishers", "Channels that have published")
                .value(PROTOCOL, publishers);
        to.family("gauge", "rabbitmq_global_consumers", "Consumers that are there")
                .value(PROTOCOL, consumers);
        sizes(to, traffic);
        for (Churn one : CHURN) {
            to.counter(
                    "rabbitmq_" + one.name + "_total",
                    "How many " + one.name.replace('_', ' ') + " there were",
                    traffic.get(one.count));
        }
    }

    private static String labels(QueueView.Type type) {
        return MetricsText.labels(
                "protocol",
                "amqp091",
                "queue_type",
                "rabbit_%s_queue".formatted(Shapes.lower(type)));
    }

    private static void sizes(MetricsText to, TrafficCounters traffic) {
        to.family(
                "histogram",
                "rabbitmq_message_size_bytes",
                "Size of messages received from publishers");
        long sum = 0;
        for (int i = 0; i < TrafficCounters.sizeBucketCount(); i++) {
            sum += traffic.messagesInBucket(i);
            double bound = TrafficCounters.upperBound(i);
            String most = Double.isInfinite(bound) ? "+Inf" : Long.toString((long) bound);
            to.value("_bucket", PROTOCOL + ",le=\"" + most + "\"", sum);
        }
        to.value("_count", PROTOCOL, sum);
        to.value("_sum", PROTOCOL, traffic.bytes());
    }
}
