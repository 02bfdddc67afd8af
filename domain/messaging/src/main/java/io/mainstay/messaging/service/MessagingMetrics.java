package io.mainstay.messaging.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.TrafficCounters;

/// Registers the messaging metrics for `/metrics`, aggregated over all queues.
final class MessagingMetrics {

    private MessagingMetrics() {}

    static void register(Messaging messaging, MessagingTotals totals, MetricRegistry meters) {
        Metric messages = Metric.of("mainstay.queue.messages", "Messages in queues");
        meters.gauge(messages.withLabel("state", "ready"), () -> totals.recent().ready());
        meters.gauge(messages.withLabel("state", "unacked"), () -> totals.recent().unacked());
        meters.gauge(
                Metric.of("mainstay.queues", "Number of queues"), () -> totals.recent().queues());
        meters.gauge(
                Metric.of("mainstay.consumers", "Number of consumers"),
                () -> totals.recent().consumers());
        meters.gauge(
                Metric.of("mainstay.connections", "Open connections of messaging clients"),
                () -> messaging.clients().connections().size());
        meters.counter(
                Metric.of("mainstay.messages.published", "Messages published by clients"),
                () -> messaging.traffic().get(TrafficCounters.Counter.RECEIVED));
        meters.counter(
                Metric.of("mainstay.messages.delivered", "Messages delivered to consumers"),
                () -> totals.recent().counts().delivered());
    }
}
