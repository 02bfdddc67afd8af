package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

/// An immutable view of an exchange.
///
/// @param type the declared type, such as `direct` or `x-delayed-message`
/// @param routing the routing algorithm; for a delayed exchange, that of its `x-delayed-type`
/// @param delayQueue holds messages with an `x-delay` header until they are routed; `null` if this
///     is not a delayed exchange
/// @param alternate the alternate exchange for unroutable messages, set by argument or policy;
///     empty if none
/// @param policy the name of the effective policy; empty if none
public record ExchangeView(
        String vhost,
        String name,
        String type,
        Routing routing,
        @Nullable QueueView delayQueue,
        boolean durable,
        boolean autoDelete,
        boolean internal,
        FieldTable arguments,
        String alternate,
        String policy) {

    /// Whether this is a delayed exchange.
    public boolean isDelayed() {
        return delayQueue != null;
    }

    /// The algorithm that selects the matching bindings.
    public enum Routing {
        DIRECT,
        FANOUT,
        TOPIC,
        HEADERS,
        CONSISTENT_HASH
    }
}
