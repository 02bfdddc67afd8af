package io.mainstay.messaging.api;

import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

/// Delays single messages for any exchange, including the default one.
///
/// The publisher sets `x-delay` and [OutgoingMessage#delayMs], and publishes to [#queue] instead of the routed queues. A due message is routed by its own exchange and routing key, and its TTL starts then.
public final class ScheduledDelivery {
    /// The internal delayed exchange that stores a virtual host's scheduled messages.
    public static final String EXCHANGE = "amq.scheduler";

    private ScheduledDelivery() {}

    /// Returns the target of scheduled messages, or `null` until [#declaration] is applied.
    public static @Nullable QueueView queue(VhostView vhost) {
        ExchangeView exchange = vhost.exchange(EXCHANGE);
        return exchange == null ? null : exchange.delayQueue();
    }

    /// Returns the change that creates [#queue]. It needs no permission of the publisher.
    public static DeclareExchange declaration(String vhost) {
        return new DeclareExchange(
                vhost,
                EXCHANGE,
                "x-delayed-message",
                true,
                false,
                true,
                FieldTable.EMPTY.with("x-delayed-type", "direct"));
    }
}
