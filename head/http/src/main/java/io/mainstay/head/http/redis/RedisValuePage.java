package io.mainstay.head.http.redis;

import static io.mainstay.head.http.redis.KeyspaceAdminCall.bytes;
import static io.mainstay.head.http.redis.KeyspaceAdminCall.command;
import static io.mainstay.head.http.redis.KeyspaceAdminCall.items;

import io.mainstay.head.http.router.ByteText;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Reads one page of a value of any type.
///
/// @param cursor a scan cursor, an index or a stream's entry id; `0` for the first page
/// @param isWhole raises the limits of a string and of the page's elements together to [#MAX_WHOLE_BYTES]
record RedisValuePage(byte[] name, RedisKeyJson key, String cursor, boolean isWhole) {

    private static final int SIZE = 100;
    private static final int MAX_STRING_BYTES = 64 << 10;
    private static final int MAX_ELEMENT_BYTES = 4 << 10;
    private static final int MAX_WHOLE_BYTES = 16 << 20;

    private int maxStringBytes() {
        return isWhole ? MAX_WHOLE_BYTES : MAX_STRING_BYTES;
    }

    /// Returns the commands for the value's length and for the page.
    ///
    /// @throws NumberFormatException if the cursor is invalid
    List<byte[][]> commands() {
        return switch (key.type()) {
            case "string" ->
                    List.of(
                            command("STRLEN", name),
                            command("GETRANGE", name, 0, maxStringBytes()));
            case "hash" ->
                    List.of(command("HLEN", name), command("HSCAN", name, cursor, "COUNT", SIZE));
            case "set" ->
                    List.of(command("SCARD", name), command("SSCAN", name, cursor, "COUNT", SIZE));
            case "list" ->
                    List.of(
                            command("LLEN", name),
                            command("LRANGE", name, start(), start() + SIZE - 1));
            case "zset" ->
                    List.of(
                            command("ZCARD", name),
                            command("ZRANGE", name, start(), start() + SIZE - 1, "WITHSCORES"));
            default ->
                    List.of(
                            command("XLEN", name),
                            command("XRANGE", name, cursor, "+", "COUNT", SIZE + 1));
        };
    }

    RedisValueJson toJson(List<Reply> replies) {
        long length = KeyspaceAdminCall.integer(replies.getFirst());
        Reply page = replies.getLast();
        return switch (key.type()) {
            case "string" ->
                    new RedisValueJson(
                            key,
                            length,
                            List.of(
                                    new RedisElementJson(
                                            "",
                                            ByteText.encode(bytes(page), maxStringBytes()),
                                            length > maxStringBytes())),
                            null);
            case "hash", "set" ->
                    new RedisValueJson(
                            key,
                            length,
                            elements(items(items(page).getLast())),
                            RedisKeyCalls.nextCursor(page));
            case "list", "zset" ->
                    new RedisValueJson(
                            key,
                            length,
                            elements(items(page)),
                            start() + SIZE < length ? Long.toString(start() + SIZE) : null);
            default -> {
                List<RedisElementJson> entries = elements(items(page));
                String next = entries.size() > SIZE ? entries.removeLast().label() : null;
                yield new RedisValueJson(key, length, entries, next);
            }
        };
    }

    private long start() {
        return Integer.toUnsignedLong(Integer.parseUnsignedInt(cursor));
    }

    private List<RedisElementJson> elements(List<Reply> replies) {
        List<RedisElementJson> elements = new ArrayList<>();
        long leftBytes = isWhole ? MAX_WHOLE_BYTES : 0;
        for (Iterator<Reply> rest = replies.iterator(); rest.hasNext(); ) {
            Reply first = rest.next();
            int max = (int) Math.max(MAX_ELEMENT_BYTES, leftBytes);
            RedisElementJson element =
                    switch (key.type()) {
                        case "hash" -> element(bytes(first), bytes(rest.next()), max);
                        case "set" -> element(new byte[0], bytes(first), max);
                        case "list" ->
                                element(
                                        Bytes.latin1(Long.toString(start() + elements.size())),
                                        bytes(first),
                                        max);
                        case "zset" -> element(bytes(rest.next()), bytes(first), max);
                        default ->
                                element(
                                        bytes(items(first).getFirst()),
                                        fields(items(items(first).getLast()), max),
                                        max);
                    };
            elements.add(element);
            leftBytes -= element.label().length() + element.value().length();
        }
        return elements;
    }

    /// Joins a stream entry as `field=value field=value`.
    private static byte[] fields(List<Reply> parts, int maxBytes) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (int i = 0; i < parts.size() && joined.size() <= maxBytes; i++) {
            if (i > 0) {
                joined.write(i % 2 == 0 ? ' ' : '=');
            }
            joined.writeBytes(bytes(parts.get(i)));
        }
        return joined.toByteArray();
    }

    private static RedisElementJson element(byte[] label, byte[] value, int maxBytes) {
        return new RedisElementJson(
                ByteText.encode(label, maxBytes),
                ByteText.encode(value, maxBytes),
                Math.max(label.length, value.length) > maxBytes);
    }
}
