package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.LongString;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Formats everything that a client sees of a message as one line.
final class MessageText {

    /// RabbitMQ 3.10 does not record the last death, and later versions do.
    private static final Set<String> NOT_COMPARED =
            Set.of(
                    "x-last-death-exchange",
                    "x-last-death-queue",
                    "x-last-death-reason",
                    "last-time");

    /// The only header that RabbitMQ 3.10 adds to a quorum queue message that has none.
    private static final Map<String, Object> NO_DELIVERIES = Map.of("x-delivery-count", 0L);

    private MessageText() {}

    /// RabbitMQ 3.10 reports a delivery count of zero, and later versions omit it.
    private static boolean isCompared(Map.Entry<?, ?> entry) {
        // The time of a death comes from each broker's clock.
        boolean isDeathTime = entry.getKey().equals("time") && entry.getValue() instanceof Date;
        return !isDeathTime
                && !NOT_COMPARED.contains(entry.getKey())
                && !NO_DELIVERIES.entrySet().contains(entry);
    }

    static String of(
            String exchange,
            String key,
            boolean redelivered,
            BasicProperties properties,
            byte[] body) {
        return "%s from '%s' with '%s'%s %s"
                .formatted(
                        new String(body, StandardCharsets.UTF_8),
                        exchange,
                        key,
                        redelivered ? " again" : "",
                        properties(properties));
    }

    private static Map<String, String> properties(BasicProperties properties) {
        Map<String, String> said = new TreeMap<>();
        put(said, "type", properties.getContentType());
        put(said, "encoding", properties.getContentEncoding());
        Map<String, Object> headers = properties.getHeaders();
        if (headers != null && !(headers.equals(NO_DELIVERIES))) {
            said.put("headers", value(headers));
        }
        put(said, "mode", properties.getDeliveryMode());
        put(said, "priority", properties.getPriority());
        put(said, "correlation", properties.getCorrelationId());
        put(said, "reply-to", properties.getReplyTo());
        put(said, "expiration", properties.getExpiration());
        put(said, "id", properties.getMessageId());
        put(said, "timestamp", properties.getTimestamp());
        put(said, "kind", properties.getType());
        put(said, "user", properties.getUserId());
        put(said, "app", properties.getAppId());
        return said;
    }

    private static void put(Map<String, String> said, String name, @Nullable Object value) {
        if (value != null) {
            said.put(name, value(value));
        }
    }

    /// Formats a value with its Java type, if the client can receive it as more than one type.
    static String value(@Nullable Object value) {
        return switch (value) {
            case null -> "void";
            case LongString text -> "'" + text + "'";
            case String text -> "'" + text + "'";
            case Date date -> "at " + date.getTime();
            case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
            case Boolean bool -> bool.toString();
            case Map<?, ?> table ->
                    new TreeMap<>(table)
                            .entrySet().stream()
                                    .filter(entry -> isCompared(entry))
                                    .map(entry -> entry.getKey() + "=" + value(entry.getValue()))
                                    .collect(Collectors.joining(", ", "{", "}"));
            case List<?> list ->
                    list.stream()
                            .map(MessageText::value)
                            .collect(Collectors.joining(", ", "[", "]"));
            default -> value + ":" + value.getClass().getSimpleName();
        };
    }
}
