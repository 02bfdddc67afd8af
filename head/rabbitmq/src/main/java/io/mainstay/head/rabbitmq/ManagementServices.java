package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Clock;

import java.util.function.Supplier;

/// The dependencies shared by all management API handlers.
///
/// @param adminUrl supplies the console URL
/// @param totals stats aggregated over all queues
/// @param rates per-second rates
/// @param metrics the Prometheus metrics
record ManagementServices(
        RabbitHeadConfig config,
        Messaging messaging,
        AccessControl access,
        Supplier<String> adminUrl,
        Clock clock,
        MessagingTotals totals,
        CounterRateTracker rates,
        RabbitMetrics metrics) {

    TopologyView view() {
        return messaging.topology().view();
    }
}
