package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.BindingView;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A binding of a queue or an exchange to an exchange.
record BindingSummaryJson(
        String vhost,
        String source,
        String destination,
        boolean toExchange,
        String routingKey,
        Map<String, @Nullable Object> arguments) {

    static BindingSummaryJson of(BindingView binding) {

        return new BindingSummaryJson(
                binding.vhost(),
                binding.source(),
                binding.destination(),
                binding.toExchange(),
                binding.routingKey(),
                AdminFieldTableJson.toJson(binding.arguments()));
    }
}
