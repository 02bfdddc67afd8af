package io.mainstay.messaging.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.TrafficCounters;

/// Figures of messaging for `/metrics`, over all queues.
final class MessagingMetrics {

    private MessagingMetrics() {}

    static void register(Messaging messaging, MessagingTotals totals, MetricRegistry meters) {
        Metric messages = Metric.of("mainstay.queue.messages", "messages in queues");
        meters.gauge(messages.withLabel("state", "ready"), () -> totals.recent().ready());
        meters.gauge(messages.withLabel("state", "unacked"), () -> totals.recent().unacked());
        meters.gauge(Metric.of("mainstay.queues", ""), () -> totals.recent().queues());
        meters.gauge(Metric.of("mainstay.consumers", ""), () -> totals.recent().consumers());
        meters.gauge(
                Metric.of("mainstay.connections", "of clients of messaging"),
                () -> messaging.clients().connections().size());
        meters.counter(
                Metric.of("mainstay.messages.published", "messages that clients sent"),
                () -> messaging.traffic().get(TrafficCounters.Counter.RECEIVED));
        meters.counter(
                Metric.of("mainstay.messages.delivered", ""),
                () -> totals.recent().counts().delivered());
    }
}
