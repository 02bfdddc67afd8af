package io.mainstay.messaging.message;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reads and writes `x-death` and the related headers in RabbitMQ's format: one table with a count
/// per queue and reason, the latest first.
public final class DeathHeaders {

    private static final String X_DEATH = "x-death";
    private static final int MAX_SHORT_STRING_BYTES = 255;

    /// The field with the time of the latest death, if there were several. `time` has the first.
    public static final String LAST_TIME = "last-time";

    private DeathHeaders() {}

    /// @param expiration the message's original `expiration` property; empty if it had none
    public record Death(
            String queue,
            DeadLetterReason reason,
            String exchange,
            List<String> routingKeys,
            String expiration,
            long timeMs) {}

    /// Returns the headers with one more death recorded.
    public static FieldTable withDeath(FieldTable headers, Death death) {
        Map<String, Object> all = new LinkedHashMap<>(headers.values());
        List<FieldTable> before = deaths(headers);
        List<Object> after = new ArrayList<>();
        long count = 1;
        long firstSeconds = death.timeMs / 1000;
        for (FieldTable entry : before) {
            if (death.queue.equals(entry.get("queue"))
                    && death.reason.headerValue().equals(entry.get("reason"))) {
                count = entry.get("count") instanceof Number number ? number.longValue() + 1 : 2;
                if (entry.get("time") instanceof FieldValue.Timestamp(long seconds)) {
                    firstSeconds = seconds;
                }
            } else {
                after.add(entry);
            }
        }
        after.addFirst(toTable(death, count, firstSeconds));
        all.put(X_DEATH, after);
        all.putIfAbsent("x-first-death-reason", death.reason.headerValue());
        all.putIfAbsent("x-first-death-queue", death.queue);
        all.putIfAbsent("x-first-death-exchange", death.exchange);
        all.put("x-last-death-reason", death.reason.headerValue());
        all.put("x-last-death-queue", death.queue);
        all.put("x-last-death-exchange", death.exchange);
        return new FieldTable(all);
    }

    private static FieldTable toTable(Death death, long count, long firstSeconds) {
        Map<String, Object> table = new LinkedHashMap<>();
        table.put("count", count);
        table.put("reason", death.reason.headerValue());
        table.put("queue", death.queue);
        table.put("time", new FieldValue.Timestamp(firstSeconds));
        if (count > 1) {
            table.put(LAST_TIME, new FieldValue.Timestamp(death.timeMs / 1000));
        }
        table.put("exchange", death.exchange);
        table.put("routing-keys", List.copyOf(death.routingKeys));
        if (!death.expiration.isEmpty()) {
            table.put("original-expiration", death.expiration);
        }
        return new FieldTable(table);
    }

    /// Detects a dead-letter cycle: the message was already dead-lettered from `queue`, and no
    /// consumer has rejected it since.
    public static boolean isCycle(FieldTable headers, String queue) {
        for (FieldTable death : deaths(headers)) {
            if (DeadLetterReason.REJECTED.headerValue().equals(death.get("reason"))) {
                return false;
            }
            if (queue.equals(death.get("queue"))) {
                return true;
            }
        }
        return false;
    }

    /// The queue that dead-lettered a message, and the exchange and routing key that it had there.
    public record Origin(String queue, String exchange, String routingKey) {}

    /// Returns the origin in the latest death, or `null` if the headers have no valid one. A publisher
    /// can set them to anything.
    public static @Nullable Origin lastOrigin(FieldTable headers) {
        List<FieldTable> deaths = deaths(headers);
        FieldTable last = deaths.isEmpty() ? FieldTable.EMPTY : deaths.getFirst();
        return last.get("queue") instanceof String queue
                        && last.get("exchange") instanceof String exchange
                        && last.get("routing-keys") instanceof List<?> keys
                        && !keys.isEmpty()
                        && keys.getFirst() instanceof String key
                        && isShortString(exchange)
                        && isShortString(key)
                ? new Origin(queue, exchange, key)
                : null;
    }

    private static boolean isShortString(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length <= MAX_SHORT_STRING_BYTES;
    }

    /// Returns how often consumers have rejected a dead letter.
    public static long rejectCount(FieldTable headers) {
        long sum = 0;
        for (FieldTable death : deaths(headers)) {
            if (DeadLetterReason.REJECTED.headerValue().equals(death.get("reason"))
                    && death.get("count") instanceof Number count) {
                sum += count.longValue();
            }
        }
        return sum;
    }

    private static List<FieldTable> deaths(FieldTable headers) {
        List<FieldTable> found = new ArrayList<>();
        if (headers.get(X_DEATH) instanceof List<?> list) {
            for (Object entry : list) {
                // Skip entries without a count. Current brokers do not write them, but RabbitMQ 3.5
                // wrote one per death, and clients may still send them.
                if (entry instanceof FieldTable table && table.get("count") instanceof Number) {
                    found.add(table);
                }
            }
        }
        return found;
    }

    /// Removes `CC` and `BCC`, unless they are ordinary properties.
    public static FieldTable withoutExtraRoutingKeys(FieldTable headers) {
        FieldTable rest = headers.get("CC") instanceof List ? headers.without("CC") : headers;
        return rest.get("BCC") instanceof List ? rest.without("BCC") : rest;
    }

    /// Returns the additional routing keys in the header `name` (CC or BCC).
    public static List<String> extraRoutingKeys(FieldTable headers, String name) {
        List<String> keys = new ArrayList<>();
        if (headers.get(name) instanceof List<?> list) {
            for (Object key : list) {
                if (key instanceof String text) {
                    keys.add(text);
                }
            }
        }
        return keys;
    }
}
