package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;

/// A binding from an exchange to a queue or to another exchange.
///
/// @param propertiesKey RabbitMQ's identifier of the binding within (source, destination): the
///     routing key, plus a hash of the arguments if there are any
public record BindingView(
        String vhost,
        String source,
        String destination,
        boolean toExchange,
        String routingKey,
        FieldTable arguments,
        String propertiesKey) {}
