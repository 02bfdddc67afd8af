package io.mainstay.head.redis;

import io.mainstay.access.api.Action;
import io.mainstay.common.KnownNamespaces;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// `SLOWLOG`: this node's latest commands that waited long for their reply. A client sees those of
/// its namespace. Thread-safe.
final class SlowLog {
    static final String THRESHOLD = "slowlog-log-slower-than";
    static final String MAX_LENGTH = "slowlog-max-len";
    private static final int MAX_ENTRIES = 1_024;
    private static final int MAX_ARGUMENTS = 32;
    private static final int MAX_ARGUMENT_BYTES = 128;

    private record Entry(String namespace, Reply reply) {}

    /// Newest first. Guarded by this, like `nextId`.
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    private long nextId;
    private volatile long thresholdMicros = 10_000;
    private volatile int maxLength = 128;

    static void register(CommandRouter router) {
        router.add(
                "slowlog|get",
                -2,
                (connection, args) ->
                        ifAllowed(
                                connection,
                                Action.INSPECT,
                                log -> log.get(connection.login().namespace(), args)));
        router.add(
                "slowlog|len",
                2,
                (connection, _) ->
                        ifAllowed(
                                connection,
                                Action.INSPECT,
                                log ->
                                        Reply.of(
                                                log.latest(
                                                                connection.login().namespace(),
                                                                MAX_ENTRIES)
                                                        .size())));
        router.add(
                "slowlog|reset",
                2,
                (connection, _) ->
                        ifAllowed(
                                connection,
                                Action.OPERATE,
                                log -> log.reset(connection.login().namespace())));
    }

    private static Reply ifAllowed(
            RedisConnection connection, Action action, Function<SlowLog, Reply> command) {
        return connection.login().authorize(action, "slowlog") instanceof Reply denied
                ? denied
                : command.apply(connection.head().slowLog());
    }

    Map<String, String> parameters() {
        return Map.of(THRESHOLD, "" + thresholdMicros, MAX_LENGTH, "" + maxLength);
    }

    /// Returns the reason if the value is invalid.
    @Nullable String set(String parameter, @Nullable Long value) {
        if (value == null) {
            return "argument couldn't be parsed into an integer";
        }
        if (parameter.equals(THRESHOLD)) {
            thresholdMicros = value;
        } else if (value >= 0 && value <= MAX_ENTRIES) {
            maxLength = value.intValue();
        } else {
            return "argument must be between 0 and " + MAX_ENTRIES + " inclusive";
        }
        return null;
    }

    void onCompleted(RedisConnection connection, byte[][] args, long nanos) {
        long threshold = thresholdMicros;
        if (threshold >= 0
                && nanos / 1000 >= threshold
                && connection.login().isLoggedIn()
                && connection.isOpen()) {
            add(connection, args, nanos / 1000);
        }
    }

    private synchronized void add(RedisConnection connection, byte[][] args, long micros) {
        entries.addFirst(
                new Entry(
                        connection.login().namespace(),
                        Replies.array(
                                nextId++,
                                connection.head().clock().wallMs() / 1000,
                                micros,
                                Replies.array(
                                        CommandExcerpt.of(args, MAX_ARGUMENTS, MAX_ARGUMENT_BYTES)
                                                .toArray()),
                                NetUtil.toSocketAddressString(connection.channel().remoteAddress()),
                                connection.details().name)));
        while (entries.size() > maxLength) {
            entries.removeLast();
        }
    }

    /// A new namespace of the same name must not see the commands of a deleted one.
    synchronized void removeDeleted(KnownNamespaces known) {
        entries.removeIf(entry -> !known.exists(entry.namespace));
    }

    private Reply get(String namespace, byte[][] args) {
        Long count = args.length == 2 ? Long.valueOf(10) : RedisNumbers.parseLong(args[2]);
        if (args.length > 3) {
            return Replies.SYNTAX_ERROR;
        }
        return count == null || count < -1
                ? Replies.error("count should be greater than or equal to -1")
                : new Reply.Array(latest(namespace, count < 0 ? MAX_ENTRIES : count));
    }

    private synchronized List<Reply> latest(String namespace, long count) {
        return entries.stream()
                .filter(entry -> entry.namespace.equals(namespace))
                .limit(count)
                .map(Entry::reply)
                .toList();
    }

    private synchronized Reply reset(String namespace) {
        entries.removeIf(entry -> entry.namespace.equals(namespace));
        return Reply.OK;
    }
}
