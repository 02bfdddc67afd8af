package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Writes per-queue metrics with the names of RabbitMQ's Prometheus plugin, labelled with virtual
/// host and queue name. Exclusive queues are included.
final class RabbitQueueMetrics {

    /// Maximum number of queues per response, at about 1 KB each. A separate gauge reports the
    /// number of omitted queues.
    private static final int MAX_QUEUES = 10_000;

    /// A metric and the `/metrics/detailed` families that include it.
    ///
    /// @param name the name without the prefix
    private record Metric(
            String name,
            String help,
            boolean counter,
            Set<String> families,
            ToLongFunction<QueueStats> value) {}

    private static final Set<String> COARSE = Set.of("queue_coarse_metrics");

    /// RabbitMQ reports these per channel and queue.
    private static final Set<String> DELIVERIES =
            Set.of("queue_delivery_metrics", "channel_queue_metrics");

    private static final List<Metric> METRICS =
            List.of(
                    new Metric(
                            "queue_messages_ready",
                            "Messages ready to be delivered to consumers",
                            false,
                            COARSE,
                            QueueStats::ready),
                    new Metric(
                            "queue_messages_unacked",
                            "Messages delivered to consumers but not yet acknowledged",
                            false,
                            COARSE,
                            QueueStats::unacked),
                    new Metric(
                            "queue_messages",
                            "Sum of ready and unacknowledged messages",
                            false,
                            COARSE,
                            stats -> stats.ready() + stats.unacked()),
                    new Metric(
                            "queue_consumers",
                            "Consumers on a queue",
                            false,
                            Set.of("queue_metrics", "queue_consumer_count"),
                            QueueStats::consumers),
                    new Metric(
                            "queue_messages_bytes",
                            "Size in bytes of ready and unacknowledged messages",
                            false,
                            Set.of("queue_metrics"),
                            QueueStats::bytes),
                    new Metric(
                            "queue_messages_ready_bytes",
                            "Size in bytes of ready messages",
                            false,
                            Set.of("queue_metrics"),
                            stats -> stats.details().readyBytes()),
                    new Metric(
                            "queue_messages_unacked_bytes",
                            "Size in bytes of all unacknowledged messages",
                            false,
                            Set.of("queue_metrics"),
                            stats -> stats.bytes() - stats.details().readyBytes()),
                    new Metric(
                            "queue_head_message_timestamp",
                            "Enqueue time of the head message in seconds, or 0 if the queue is empty",
                            false,
                            Set.of("queue_metrics"),
                            stats -> Math.max(0, stats.details().headMs() / 1000)),
                    new Metric(
                            "queue_messages_published",
                            "Total number of messages published to a queue",
                            true,
                            Set.of("queue_exchange_metrics", "channel_queue_exchange_metrics"),
                            QueueStats::published),
                    new Metric(
                            "queue_messages_delivered",
                            "Total number of messages delivered, in any mode",
                            true,
                            DELIVERIES,
                            QueueStats::delivered),
                    new Metric(
                            "queue_messages_redelivered",
                            "Total number of messages redelivered to consumers",
                            true,
                            DELIVERIES,
                            QueueStats::redelivered),
                    new Metric(
                            "queue_messages_acked",
                            "Total number of messages acknowledged by consumers",
                            true,
                            DELIVERIES,
                            QueueStats::acked));

    private final Messaging messaging;

    RabbitQueueMetrics(Messaging messaging) {
        this.messaging = messaging;
    }

    /// Writes all metrics of all queues.
    void writePerObject(RabbitMetricsWriter out) {
        write(out, "rabbitmq_", METRICS, vhost -> true);
    }

    /// Writes only the metrics in `families`. Names that are not queue families are ignored, as in
    /// RabbitMQ.
    ///
    /// @param vhosts the virtual hosts to include, or empty for all
    void writeDetailed(RabbitMetricsWriter out, Set<String> families, Set<String> vhosts) {
        List<Metric> selected =
                METRICS.stream()
                        .filter(metric -> metric.families.stream().anyMatch(families::contains))
                        .toList();
        write(
                out,
                "rabbitmq_detailed_",
                selected,
                vhost -> vhosts.isEmpty() || vhosts.contains(vhost));
    }

    /// @param labels see [RabbitMetricsWriter#labels]
    private record QueueSample(String labels, QueueStats stats) {}

    private void write(
            RabbitMetricsWriter out,
            String prefix,
            List<Metric> metrics,
            Predicate<String> vhosts) {
        List<QueueSample> samples = new ArrayList<>();
        long omitted = 0;
        for (VhostView vhost : messaging.topology().view().vhosts()) {
            if (metrics.isEmpty() || !vhosts.test(vhost.name())) {
                continue;
            }
            for (QueueView queue : vhost.queues()) {
                if (samples.size() == MAX_QUEUES) {
                    omitted++;
                } else if (messaging.isAvailable(queue)) {
                    String labels =
                            RabbitMetricsWriter.labels(
                                    "vhost", vhost.name(), "queue", queue.name());
                    samples.add(new QueueSample(labels, messaging.stats(queue)));
                }
            }
        }
        for (Metric metric : samples.isEmpty() ? List.<Metric>of() : metrics) {
            out.family(
                    metric.counter ? "counter" : "gauge",
                    prefix + metric.name + (metric.counter ? "_total" : ""),
                    metric.help);
            for (QueueSample sample : samples) {
                out.value(sample.labels, metric.value.applyAsLong(sample.stats));
            }
        }
        out.gauge(
                "mainstay_metrics_queues_left_out",
                "Queues omitted from this response because of the per-response limit",
                omitted);
    }
}
