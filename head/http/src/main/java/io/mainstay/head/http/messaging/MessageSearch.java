package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.StoredMessage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Finds messages that contain a string in their body, routing key, exchange, headers or other
/// properties. The match is case-insensitive for ASCII letters and exact for all other characters.
final class MessageSearch {

    /// Max messages that a search scans, starting at the head of the queue.
    static final int MAX_SEARCHED = 5_000;

    /// Max body bytes read for one response. At this limit the response has fewer messages than
    /// requested.
    static final int MAX_PEEKED_BYTES = 16 << 20;

    /// In lower case. If it is empty, every message matches.
    private final byte[] needle;

    /// Selects one message; empty for all.
    private final String id;

    private MessageSearch(String query, String id) {
        this.needle = query.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < needle.length; i++) {
            needle[i] = toLowerAscii(needle[i]);
        }
        this.id = id;
    }

    static MessageSearch of(AdminRequest request) throws BadRequestException {
        return new MessageSearch(request.query("find", ""), request.query("id", ""));
    }

    boolean matchesAll() {
        return needle.length == 0 && id.isEmpty();
    }

    /// Returns the response: the matching `items`, and the number of messages scanned as `looked`.
    ///
    /// @param messages the messages at the head of the queue
    /// @param count the max number of results
    MessagesJson search(QueueView queue, List<Delivery> messages, int count, int bodyBytes) {
        List<QueuedMessageJson> items = new ArrayList<>();
        int scanned = 0;
        while (scanned < messages.size() && items.size() < count) {
            Delivery delivery = messages.get(scanned++);
            if ((id.isEmpty() || id.equals(QueuedMessageJson.idOf(queue, delivery)))
                    && contains(delivery.message(), needle)) {
                items.add(QueuedMessageJson.of(queue, delivery, bodyBytes, scanned, count == 1));
            }
        }
        return new MessagesJson(items, scanned);
    }

    private static boolean contains(StoredMessage message, byte[] needle) {
        return needle.length == 0
                || contains(message.body(), needle)
                || contains(utf8(message.routingKey()), needle)
                || contains(utf8(message.exchange()), needle)
                || contains(message.properties(), needle)
                || contains(headerValues(message), needle);
    }

    /// Numbers are stored in binary, so they match only as text.
    private static ByteBuffer headerValues(StoredMessage message) {
        return utf8(
                AdminFieldTableJson.toJson(message.decodeProperties().headers()).values().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining("\0")));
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
