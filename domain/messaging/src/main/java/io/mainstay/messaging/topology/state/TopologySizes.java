package io.mainstay.messaging.topology.state;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;

/// Estimates the heap of queues, exchanges, bindings, policies and permissions on a node that leads the queues.
public final class TopologySizes {
    /// Includes the queue's state machine, dispatcher and stats, but no message or consumer.
    private static final int QUEUE_BYTES = 4_100;

    private static final int EXCHANGE_BYTES = 300;
    private static final int BINDING_BYTES = 750;

    /// A node in the trie of a topic exchange.
    private static final int KEY_WORD_BYTES = 190;

    private static final int POLICY_BYTES = 250;
    private static final int PERMISSION_BYTES = 400;

    /// A compiled regular expression.
    private static final int PATTERN_BYTES = 400;

    private static final int PATTERN_CHARACTER_BYTES = 16;

    private static final int TABLE_BYTES = 200;
    private static final int VALUE_BYTES = 80;

    private TopologySizes() {}

    public static long ofQueue(String name, FieldTable arguments) {
        return QUEUE_BYTES + HeapSize.of(name) + of(arguments);
    }

    public static long ofExchange(String name, FieldTable arguments) {
        return EXCHANGE_BYTES + HeapSize.of(name) + of(arguments);
    }

    public static long ofBinding(
            String source, String destination, String key, FieldTable arguments) {
        return BINDING_BYTES
                + HeapSize.of(source)
                + HeapSize.of(destination)
                + 3 * HeapSize.of(key)
                + KEY_WORD_BYTES * key.chars().filter(each -> each == '.').count()
                + of(arguments);
    }

    public static long ofPolicy(String name, String pattern, FieldTable definition) {
        return POLICY_BYTES + HeapSize.of(name) + ofPattern(pattern) + of(definition);
    }

    public static long ofPermission(String user, String vhost, String... patterns) {
        return PERMISSION_BYTES
                + HeapSize.of(user)
                + HeapSize.of(vhost)
                + Arrays.stream(patterns).mapToLong(TopologySizes::ofPattern).sum();
    }

    private static long ofPattern(String pattern) {
        return PATTERN_BYTES + (long) PATTERN_CHARACTER_BYTES * pattern.length();
    }

    private static long of(FieldTable table) {
        long bytes = table.isEmpty() ? 0 : TABLE_BYTES;
        for (Map.Entry<String, Object> entry : table.values().entrySet()) {
            bytes += HeapSize.of(entry.getKey()) + ofValue(entry.getValue());
        }
        return bytes;
    }

    private static long ofValue(@Nullable Object value) {
        return VALUE_BYTES
                + switch (value) {
                    case String text -> HeapSize.of(text);
                    case byte[] bytes -> HeapSize.ofBytes(bytes.length);
                    case FieldTable table -> of(table);
                    case Collection<?> all -> all.stream().mapToLong(TopologySizes::ofValue).sum();
                    case null, default -> 0;
                };
    }
}
