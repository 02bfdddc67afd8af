package io.mainstay.transactions.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// A message that an [Outbox] stores until it has been published to its queues.
///
/// @param exchange the target exchange; empty for the default exchange, which routes to the queue
///     named by the routing key
/// @param contentType such as `application/json`, at most 255 characters; empty for none
/// @param headers at most 3,950 characters in total, when encoded as a query string
/// @param body at most 16 MiB, or the database's limit
public record OutboxMessage(
        String exchange,
        String routingKey,
        String contentType,
        Map<String, String> headers,
        byte[] body) {

    /// The width of the column, which also holds the message id.
    static final int MAX_HEADER_CHARS = 4_000;

    public OutboxMessage {
        headers = Map.copyOf(headers);
        if (QueryStringCodec.format(headers).length() > MAX_HEADER_CHARS) {
            throw new IllegalArgumentException(
                    "The headers of an outbox message exceed the limit of %d characters"
                            .formatted(MAX_HEADER_CHARS));
        }
    }

    /// Creates a message with a JSON body.
    public static OutboxMessage json(String exchange, String routingKey, String json) {
        return new OutboxMessage(
                exchange,
                routingKey,
                "application/json",
                Map.of(),
                json.getBytes(StandardCharsets.UTF_8));
    }
}
