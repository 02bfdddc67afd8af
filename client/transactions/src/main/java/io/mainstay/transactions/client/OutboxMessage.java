package io.mainstay.transactions.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// What an [Outbox] keeps until it is in its queues.
///
/// @param exchange where it is published; empty: the queue that the routing key names
/// @param contentType such as `application/json`, at most 255 characters; empty: none
/// @param headers at most 4,000 characters together, as they stand in a query
/// @param body at most 16 MiB, or what the database takes
public record OutboxMessage(
        String exchange,
        String routingKey,
        String contentType,
        Map<String, String> headers,
        byte[] body) {

    private static final int MAX_HEADER_CHARS = 4_000;

    public OutboxMessage {
        headers = Map.copyOf(headers);
        if (QueryStringCodec.format(headers).length() > MAX_HEADER_CHARS) {
            throw new IllegalArgumentException(
                    "The headers of an outbox message exceed the limit of %d characters"
                            .formatted(MAX_HEADER_CHARS));
        }
    }

    /// A text that is JSON.
    public static OutboxMessage json(String exchange, String routingKey, String json) {
        return new OutboxMessage(
                exchange,
                routingKey,
                "application/json",
                Map.of(),
                json.getBytes(StandardCharsets.UTF_8));
    }
}
