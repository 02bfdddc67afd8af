package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.ExchangeView;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// An exchange.
record ExchangeSummaryJson(
        String vhost,
        String name,
        String type,
        boolean durable,
        boolean autoDelete,
        boolean internal,
        String alternate,
        String policy,
        Map<String, @Nullable Object> arguments) {

    static ExchangeSummaryJson of(ExchangeView exchange) {

        return new ExchangeSummaryJson(
                exchange.vhost(),
                exchange.name(),
                exchange.type(),
                exchange.durable(),
                exchange.autoDelete(),
                exchange.internal(),
                exchange.alternate(),
                exchange.policy(),
                AdminFieldTableJson.toJson(exchange.arguments()));
    }
}
