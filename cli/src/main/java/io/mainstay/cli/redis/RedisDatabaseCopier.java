package io.mainstay.cli.redis;

import io.mainstay.cli.redis.RedisImportTarget.UnsupportedKeyException;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Copies the selected database with SCAN and the read commands of each type, which hosted Redis
/// allows even where it forbids SYNC. Large values are read in pages. After each key, its length in
/// the target is compared with that in the source.
///
/// @param hasFieldTtls whether the source reports hashes whose fields expire
/// @param skipsExisting whether to build each key under a temporary name, and copy it to its own only if that is free
record RedisDatabaseCopier(
        RedisSourceConnection source,
        RedisImportTarget target,
        RedisImportReport report,
        boolean hasFieldTtls,
        boolean skipsExisting) {

    static final int PAGE_SIZE = 100;
    private static final int PAGE_BYTES = 128 << 10;
    private static final String TEMPORARY_SUFFIX = ":mainstay-import";
    private static final Map<String, String> LENGTH_COMMANDS =
            Map.of(
                    "string", "STRLEN", "hash", "HLEN", "set", "SCARD", "list", "LLEN", "zset",
                    "ZCARD", "stream", "XLEN");

    /// @param deadlineMs in the target's time; 0 without a TTL
    private record Key(String name, String type, long deadlineMs) {
        List<?> readLength(String ofName) {
            return List.of(Objects.requireNonNull(LENGTH_COMMANDS.get(type)), ofName);
        }

        List<?> readPage(String cursor) {
            return switch (type) {
                case "string" ->
                        List.of("GETRANGE", name, cursor, Long.parseLong(cursor) + PAGE_BYTES - 1);
                case "list" ->
                        List.of("LRANGE", name, cursor, Long.parseLong(cursor) + PAGE_SIZE - 1);
                case "zset" ->
                        List.of(
                                "ZRANGE",
                                name,
                                cursor,
                                Long.parseLong(cursor) + PAGE_SIZE - 1,
                                "WITHSCORES");
                case "hash" -> List.of("HSCAN", name, cursor, "COUNT", PAGE_SIZE);
                case "set" -> List.of("SSCAN", name, cursor, "COUNT", PAGE_SIZE);
                default -> List.of("XRANGE", name, cursor, "+", "COUNT", PAGE_SIZE + 1);
            };
        }
    }

    void copy(String pattern) {
        List<Key> complete = new ArrayList<>();
        List<Key> incomplete = new ArrayList<>();
        String cursor = "0";
        do {
            List<RedisSourceReply> page =
                    source.call("SCAN", cursor, "MATCH", pattern, "COUNT", PAGE_SIZE).items();
            cursor = page.getFirst().text();
            List<Key> keys = describe(page.getLast().texts());
            List<List<?>> reads = new ArrayList<>();
            keys.forEach(
                    key ->
                            Collections.addAll(
                                    reads, key.readLength(key.name()), key.readPage("0")));
            Iterator<RedisSourceReply> replies = source.pipeline(reads).iterator();
            for (Key key : keys) {
                copyKey(key, replies.next().number(), replies.next(), complete, incomplete);
            }
            if (skipsExisting) {
                publish(complete);
            }
        } while (!cursor.equals("0"));
        target.flush();
        for (Key key : incomplete) {
            target.add("DEL", writtenName(key));
            // Otherwise it has just expired.
            if (source.call("EXISTS", key.name()).number() > 0) {
                report.fail(key.name(), "it changed while it was copied");
            }
        }
        target.flush();
    }

    private List<Key> describe(List<String> names) {
        List<List<?>> reads = new ArrayList<>();
        names.forEach(
                name -> Collections.addAll(reads, List.of("TYPE", name), List.of("PTTL", name)));
        Iterator<RedisSourceReply> replies = source.pipeline(reads).iterator();
        List<Key> keys = new ArrayList<>();
        for (String name : names) {
            String type = replies.next().text();
            long ttlMs = replies.next().number();
            if (type.equals("none") || ttlMs < -1) {
                continue;
            }
            if (LENGTH_COMMANDS.containsKey(type)) {
                keys.add(new Key(name, type, ttlMs < 0 ? 0 : target.timeMs() + ttlMs));
            } else {
                report.fail(name, "the type " + type + " is not supported");
            }
        }
        return keys;
    }

    private void copyKey(
            Key key,
            long length,
            RedisSourceReply firstPage,
            List<Key> complete,
            List<Key> incomplete) {
        // A key that has expired reads like an empty string or stream.
        if (length == 0 && source.call("EXISTS", key.name()).number() == 0) {
            return;
        }
        String written = writtenName(key);
        boolean isStarted = false;
        try {
            target.add("DEL", written);
            isStarted = true;
            for (String cursor = write(key, "0", firstPage); !cursor.equals("0"); ) {
                cursor = write(key, cursor, source.call(key.readPage(cursor).toArray()));
            }
            if (key.type().equals("stream")) {
                new RedisStreamStateCopier(source, target, report, key.name(), written).copy();
            }
            target.add(
                    key.readLength(written),
                    copied -> {
                        if (copied != length) {
                            incomplete.add(key);
                        } else if (skipsExisting) {
                            complete.add(key);
                        } else {
                            report.copiedKeys++;
                        }
                    });
            if (key.deadlineMs() != 0) {
                target.add("PEXPIREAT", written, key.deadlineMs());
            }
        } catch (UnsupportedKeyException e) {
            report.fail(key.name(), e.getMessage());
            if (isStarted) {
                target.add("DEL", written);
            }
        }
    }

    /// A temporary name has the key's hash slot, unless the key has a brace but no hash tag.
    private String writtenName(Key key) {
        if (!skipsExisting) {
            return key.name();
        }
        return (key.name().contains("}") ? key.name() : "{" + key.name() + "}") + TEMPORARY_SUFFIX;
    }

    /// Gives verified keys their names. Unlike `RENAMENX`, `COPY` accepts a key that has just expired.
    private void publish(List<Key> complete) {
        target.flush();
        for (Key key : complete) {
            target.add(
                    List.of("COPY", writtenName(key), key.name()),
                    copied -> {
                        report.copiedKeys += copied;
                        report.keptKeys -= copied;
                    });
            target.add(List.of("DEL", writtenName(key)), existed -> report.keptKeys += existed);
        }
        complete.clear();
    }

    /// Writes a page, and returns the cursor of the next one, or `0` after the last.
    private String write(Key key, String cursor, RedisSourceReply page) {
        String name = writtenName(key);
        switch (key.type()) {
            case "string" -> {
                target.add("APPEND", name, page.text());
                return advance(cursor, page.text().length(), PAGE_BYTES);
            }
            case "list" -> {
                page.texts().forEach(item -> target.add("RPUSH", name, item));
                return advance(cursor, page.items().size(), PAGE_SIZE);
            }
            case "zset" -> {
                forEachPair(page, (member, score) -> target.add("ZADD", name, score, member));
                return advance(cursor, page.items().size() / 2, PAGE_SIZE);
            }
            case "hash" -> {
                rejectFieldTtls(key.name(), page.items().getLast());
                forEachPair(
                        page.items().getLast(),
                        (field, value) -> target.add("HSET", name, field, value));
                return page.items().getFirst().text();
            }
            case "set" -> {
                page.items().getLast().texts().forEach(member -> target.add("SADD", name, member));
                return page.items().getFirst().text();
            }
            default -> {
                return forEachEntry(
                        page,
                        entry -> {
                            List<String> command =
                                    new ArrayList<>(List.of("XADD", name, entry.getFirst().text()));
                            command.addAll(entry.getLast().texts());
                            target.add(command.toArray());
                        });
            }
        }
    }

    private void rejectFieldTtls(String name, RedisSourceReply fields) {
        if (hasFieldTtls && !fields.items().isEmpty()) {
            List<Object> command =
                    new ArrayList<>(List.of("HPTTL", name, "FIELDS", fields.items().size() / 2));
            forEachPair(fields, (field, _) -> command.add(field));
            if (source.call(command.toArray()).items().stream()
                    .anyMatch(ttl -> ttl.number() != -1)) {
                throw new UnsupportedKeyException("TTLs of hash fields are not supported");
            }
        }
    }

    /// Visits a page of entries that start with a stream id. The page was read with one extra entry,
    /// whose id is returned as the next cursor; Redis 5 has no exclusive ranges.
    static String forEachEntry(RedisSourceReply page, Consumer<List<RedisSourceReply>> visitor) {
        page.items().stream().limit(PAGE_SIZE).map(RedisSourceReply::items).forEach(visitor);
        return page.items().size() > PAGE_SIZE
                ? page.items().getLast().items().getFirst().text()
                : "0";
    }

    private static void forEachPair(RedisSourceReply pairs, BiConsumer<String, String> visitor) {
        for (Iterator<String> text = pairs.texts().iterator(); text.hasNext(); ) {
            visitor.accept(text.next(), text.next());
        }
    }

    private static String advance(String cursor, int read, int requested) {
        return read < requested ? "0" : Long.toString(Long.parseLong(cursor) + read);
    }
}
