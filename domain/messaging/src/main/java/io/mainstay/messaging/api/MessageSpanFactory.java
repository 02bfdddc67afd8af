package io.mainstay.messaging.api;

import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

/// Creates tracing spans for messages. The `traceparent` header decides whether a message is
/// traced; without that header, the node's sampling rate decides. The message is never modified.
///
/// Thread-safe and non-blocking. Never throws because of a message's content.
public interface MessageSpanFactory {

    /// Starts the span of a client's publish.
    ///
    /// @return `null` if the message is not traced
    @Nullable MessageSpan startPublish(String vhost, OutgoingMessage message);

    /// Starts the span of a delivery. The span ends when the delivery is settled.
    ///
    /// @param method `deliver`, or `get` for a message fetched with `basic.get`
    /// @param tag the channel's delivery tag
    /// @return `null` if the message is not traced
    @Nullable MessageSpan startDelivery(
            QueueView queue, Delivery delivery, String method, long tag);

    /// Starts the span of a message that is being dead-lettered.
    ///
    /// @param reason the reason as it appears in RabbitMQ's `x-death` header
    /// @return `null` if the message is not traced
    @Nullable MessageSpan startDeadLetter(QueueView queue, StoredMessage message, String reason);
}
