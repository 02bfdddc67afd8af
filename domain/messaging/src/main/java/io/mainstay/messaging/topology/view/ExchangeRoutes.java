package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// The bindings of one exchange, indexed for its routing algorithm. Immutable.
sealed interface ExchangeRoutes
        permits DirectRoutes,
                FanoutRoutes,
                TopicExchangeRoutes,
                HeaderRoutes,
                ConsistentHashRoutes {

    /// Returns the empty routes for the exchange's type.
    static ExchangeRoutes of(ExchangeView exchange) {
        return switch (exchange.routing()) {
            case DIRECT -> DirectRoutes.NONE;
            case FANOUT -> FanoutRoutes.NONE;
            case TOPIC -> TopicExchangeRoutes.NONE;
            case HEADERS -> HeaderRoutes.NONE;
            case CONSISTENT_HASH -> ConsistentHashRoutes.of(exchange.arguments());
        };
    }

    /// @param number the binding's number, which increases in declaration order
    ExchangeRoutes with(BindingView binding, long number, BindingTarget target);

    /// @param target the target that the binding was added with
    ExchangeRoutes without(BindingView binding, BindingTarget target);

    /// Returns the message's targets if they are precomputed, or `null` if [#route] must evaluate
    /// the message.
    default @Nullable BindingTargetSet precomputedTargets(String routingKey) {
        return null;
    }

    void route(String routingKey, Supplier<FieldTable> headers, BindingTargetCollector collector);
}
