package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// The bindings of one exchange, arranged for its way of routing. Immutable.
sealed interface ExchangeRoutes permits DirectRoutes, FanoutRoutes, TopicExchangeRoutes, HeaderRoutes, ConsistentHashRoutes {

    /// Of an exchange without bindings.
    static ExchangeRoutes of(ExchangeView exchange) {
        return switch (exchange.routing()) {
            case DIRECT -> DirectRoutes.NONE;
            case FANOUT -> FanoutRoutes.NONE;
            case TOPIC -> TopicExchangeRoutes.NONE;
            case HEADERS -> HeaderRoutes.NONE;
            case CONSISTENT_HASH -> ConsistentHashRoutes.of(exchange.arguments());
        };
    }

    /// @param number of the binding, growing in the order of declaration
    ExchangeRoutes with(BindingView binding, long number, BindingTarget target);

    /// @param target as it was given
    ExchangeRoutes without(BindingView binding, BindingTarget target);

    /// The destinations of the message, if they are laid out beforehand; `null` if the message must be looked at more closely.
    default @Nullable BindingTargetSet precomputedTargets(String routingKey) {
        return null;
    }

    void route(String routingKey, Supplier<FieldTable> headers, BindingTargetCollector collector);
}
