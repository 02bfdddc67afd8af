package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.message.StoredMessage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Finds messages that contain a string in their body, routing key, exchange, headers or other
/// properties. The match is case-insensitive for ASCII letters and exact for all other characters.
final class MessageSearch {

    private MessageSearch() {}

    /// Returns the response: the matching `items`, and the number of messages scanned as `looked`.
    ///
    /// @param messages the messages at the head of a queue
    /// @param query the string to find; if empty, every message matches
    /// @param count the max number of results
    static MessagesJson search(List<Delivery> messages, String query, int count, int bodyBytes) {
        byte[] needle = query.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < needle.length; i++) {
            needle[i] = toLowerAscii(needle[i]);
        }
        List<QueuedMessageJson> items = new ArrayList<>();
        int scanned = 0;
        while (scanned < messages.size() && items.size() < count) {
            Delivery delivery = messages.get(scanned++);
            if (contains(delivery.message(), needle)) {
                items.add(QueuedMessageJson.of(delivery, bodyBytes, scanned));
            }
        }
        return new MessagesJson(items, scanned);
    }

    private static boolean contains(StoredMessage message, byte[] needle) {
        return needle.length == 0
                || contains(message.body(), needle)
                || contains(utf8(message.routingKey()), needle)
                || contains(utf8(message.exchange()), needle)
                || contains(message.properties(), needle);
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /// @param haystack not modified
    private static boolean contains(ByteBuffer haystack, byte[] needle) {
        int end = haystack.limit() - needle.length;
        for (int at = haystack.position(); at <= end; at++) {
            int matched = 0;
            while (matched < needle.length
                    && toLowerAscii(haystack.get(at + matched)) == needle[matched]) {
                matched++;
            }
            if (matched == needle.length) {
                return true;
            }
        }
        return false;
    }

    private static byte toLowerAscii(byte letter) {
        return letter >= 'A' && letter <= 'Z' ? (byte) (letter + ('a' - 'A')) : letter;
    }
}
