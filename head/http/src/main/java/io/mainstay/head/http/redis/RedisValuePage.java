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
record RedisValuePage(byte[] name, RedisKeyJson key, String cursor) {

    private static final int SIZE = 100;
    private static final int MAX_STRING_BYTES = 64 << 10;
    private static final int MAX_ELEMENT_BYTES = 4 << 10;

    /// Returns the commands for the value's length and for the page.
    ///
    /// @throws NumberFormatException if the cursor is invalid
    List<byte[][]> commands() {
        return switch (key.type()) {
            case "string" ->
                    List.of(
                            command("STRLEN", name),
                            command("GETRANGE", name, 0, MAX_STRING_BYTES));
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
                                            ByteText.encode(bytes(page), MAX_STRING_BYTES),
                                            length > MAX_STRING_BYTES)),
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
        for (Iterator<Reply> rest = replies.iterator(); rest.hasNext(); ) {
            Reply first = rest.next();
            elements.add(
                    switch (key.type()) {
                        case "hash" -> element(bytes(first), bytes(rest.next()));
                        case "set" -> element(new byte[0], bytes(first));
                        case "list" ->
                                element(
                                        Bytes.latin1(Long.toString(start() + elements.size())),
                                        bytes(first));
                        case "zset" -> element(bytes(rest.next()), bytes(first));
                        default ->
                                element(
                                        bytes(items(first).getFirst()),
                                        fields(items(items(first).getLast())));
                    });
        }
        return elements;
    }

    /// Joins a stream entry as `field=value field=value`.
    private static byte[] fields(List<Reply> parts) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (int i = 0; i < parts.size() && joined.size() <= MAX_ELEMENT_BYTES; i++) {
            if (i > 0) {
                joined.write(i % 2 == 0 ? ' ' : '=');
            }
            joined.writeBytes(bytes(parts.get(i)));
        }
        return joined.toByteArray();
    }

    private static RedisElementJson element(byte[] label, byte[] value) {
        return new RedisElementJson(
                ByteText.encode(label, MAX_ELEMENT_BYTES),
                ByteText.encode(value, MAX_ELEMENT_BYTES),
                Math.max(label.length, value.length) > MAX_ELEMENT_BYTES);
    }
}
