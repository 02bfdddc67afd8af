package io.mainstay.head.redis;

import static io.mainstay.head.redis.ServerCommand.Allowed.ON_SENTINEL_PORT;
import static io.mainstay.head.redis.ServerCommand.Allowed.WHILE_SUBSCRIBED;

import io.mainstay.head.redis.wire.RequestDecoder;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Subscribing, unsubscribing and `PUBSUB`. `PUBLISH` is a command of the keyspace.
final class PubSubCommands {
    private static final int MAX_SENTINEL_SUBSCRIPTIONS = 32;

    /// Pipelined changes of subscriptions share one write, up to this size.
    private static final int MAX_BATCH_BYTES = 32 << 10;

    private record Change(SubscriptionKind kind, boolean subscribes, List<byte[]> names) {
        /// Returns null for another command, and for one without names.
        static @Nullable Change parse(byte[][] args) {
            String name = args.length < 2 ? "" : Replies.keyword(args[0]);
            for (SubscriptionKind kind : SubscriptionKind.values()) {
                boolean subscribes = name.equals(prefix(kind) + "subscribe");
                if (subscribes || name.equals(prefix(kind) + "unsubscribe")) {
                    return new Change(kind, subscribes, Replies.from(args, 1));
                }
            }
            return null;
        }
    }

    private PubSubCommands() {}

    static void register(CommandRouter router) {
        for (SubscriptionKind kind : SubscriptionKind.values()) {
            router.addDeferred(
                    prefix(kind) + "subscribe",
                    -2,
                    (connection, args) -> subscribe(connection, kind, Replies.from(args, 1)),
                    WHILE_SUBSCRIBED,
                    ON_SENTINEL_PORT);
            router.addDeferred(
                    prefix(kind) + "unsubscribe",
                    -1,
                    (connection, args) -> unsubscribe(connection, kind, Replies.from(args, 1)),
                    WHILE_SUBSCRIBED,
                    ON_SENTINEL_PORT);
        }
        router.addLinearizable(
                "pubsub|channels",
                -2,
                (connection, args) -> channels(counts(connection, SubscriptionKind.CHANNEL), args));
        router.addLinearizable(
                "pubsub|shardchannels",
                -2,
                (connection, args) ->
                        channels(counts(connection, SubscriptionKind.SHARD_CHANNEL), args));
        router.addLinearizable(
                "pubsub|numsub",
                -2,
                (connection, args) -> subscribers(connection, SubscriptionKind.CHANNEL, args));
        router.addLinearizable(
                "pubsub|shardnumsub",
                -2,
                (connection, args) ->
                        subscribers(connection, SubscriptionKind.SHARD_CHANNEL, args));
        router.addLinearizable(
                "pubsub|numpat",
                2,
                (connection, _) -> Reply.of(counts(connection, SubscriptionKind.PATTERN).size()));
    }

    private static String prefix(SubscriptionKind kind) {
        return switch (kind) {
            case CHANNEL -> "";
            case PATTERN -> "p";
            case SHARD_CHANNEL -> "s";
        };
    }

    static Reply[] message(
            SubscriptionKind kind, byte @Nullable [] pattern, byte[] channel, byte[] payload) {
        Reply type = Reply.bulk(prefix(kind) + "message");
        return kind == SubscriptionKind.PATTERN
                ? new Reply[] {type, Reply.bulk(pattern), Reply.bulk(channel), Reply.bulk(payload)}
                : new Reply[] {type, Reply.bulk(channel), Reply.bulk(payload)};
    }

    private static void subscribe(
            RedisConnection connection, SubscriptionKind kind, List<byte[]> names) {
        if (connection.isSentinelPort()) {
            addAll(
                    connection,
                    kind,
                    names,
                    name ->
                            name.length <= SentinelWatch.MAX_NAME_BYTES
                                    && connection.subscriptions().of(kind).size()
                                            < MAX_SENTINEL_SUBSCRIPTIONS);
            return;
        }
        startBatch(connection, new Change(kind, true, names));
    }

    private static void startBatch(RedisConnection connection, Change first) {
        List<Change> batch = new ArrayList<>(List.of(first));
        long bytes = 0;
        while (bytes < MAX_BATCH_BYTES
                && !connection.isSentinelPort()
                && connection
                                .dispatcher()
                                .deferNextIf(
                                        next ->
                                                RequestDecoder.sizeOf(next) < MAX_BATCH_BYTES
                                                        && Change.parse(next) != null)
                        instanceof byte[][] args) {
            batch.add(Objects.requireNonNull(Change.parse(args)));
            bytes += RequestDecoder.sizeOf(args);
        }
        if (batch.stream().anyMatch(Change::subscribes)) {
            connection
                    .session()
                    .whenCurrent(
                            () -> apply(connection, batch),
                            error -> fail(connection, batch, error));
        } else {
            apply(connection, batch);
        }
    }

    private static void apply(RedisConnection connection, List<Change> batch) {
        KeyspaceSession session = connection.session();
        List<Runnable> confirmations = new ArrayList<>();
        for (Change change : batch) {
            if (change.subscribes) {
                Set<Bytes> accepted =
                        change.names.stream()
                                .takeWhile(name -> session.subscribe(change.kind, name))
                                .map(Bytes::new)
                                .collect(Collectors.toSet());
                confirmations.add(
                        () ->
                                addAll(
                                        connection,
                                        change.kind,
                                        change.names,
                                        name -> accepted.contains(new Bytes(name))));
            } else {
                change.names.forEach(name -> session.unsubscribe(change.kind, name));
                confirmations.add(() -> removeAll(connection, change.kind, change.names));
            }
        }
        session.replicateSubscriptions(
                reply -> {
                    // If only unsubscribing has failed, the node corrects the counts later.
                    if (reply instanceof Reply.Failure
                            && batch.stream().anyMatch(Change::subscribes)) {
                        fail(connection, batch, reply);
                    } else {
                        confirmations.forEach(Runnable::run);
                    }
                });
    }

    private static void fail(RedisConnection connection, List<Change> batch, Reply error) {
        batch.forEach(_ -> connection.finish(error));
        // A client that resubscribes after a reconnect ignores errors, but not a disconnect.
        connection.drain();
    }

    private static void addAll(
            RedisConnection connection,
            SubscriptionKind kind,
            List<byte[]> names,
            Predicate<byte[]> trySubscribe) {
        for (byte[] name : names) {
            if (!trySubscribe.test(name)) {
                connection.finish(
                        Replies.error(
                                "subscription rejected: the name is too long, or there are too many subscriptions"));
                return;
            }
            connection.subscriptions().add(kind, name);
            confirm(connection, kind, "subscribe", name);
        }
        connection.sentinelWatch().announceChange(connection);
        connection.finish(null);
    }

    private static void unsubscribe(
            RedisConnection connection, SubscriptionKind kind, List<byte[]> given) {
        List<byte[]> names =
                given.isEmpty()
                        ? connection.subscriptions().of(kind).stream().map(Bytes::array).toList()
                        : given;
        KeyspaceSession session = connection.openedSession();
        if (session == null || names.isEmpty()) {
            removeAll(connection, kind, names);
        } else {
            startBatch(connection, new Change(kind, false, names));
        }
    }

    private static void removeAll(
            RedisConnection connection, SubscriptionKind kind, List<byte[]> names) {
        for (byte[] name : names) {
            connection.subscriptions().remove(kind, name);
            confirm(connection, kind, "unsubscribe", name);
        }
        if (names.isEmpty()) {
            confirm(connection, kind, "unsubscribe", null);
        }
        connection.finish(null);
    }

    private static void confirm(
            RedisConnection connection,
            SubscriptionKind kind,
            String verb,
            byte @Nullable [] name) {
        connection.push(
                Reply.bulk(prefix(kind) + verb),
                Reply.bulk(name),
                Reply.of(connection.subscriptions().confirmedCount(kind)));
    }

    private static Map<String, Integer> counts(RedisConnection connection, SubscriptionKind kind) {
        return connection.session().description().subscriberCounts(kind);
    }

    private static Reply channels(Map<String, Integer> counts, byte[][] args) {
        BoundedGlob glob = new BoundedGlob();
        return args.length > 3
                ? Replies.SYNTAX_ERROR
                : Replies.array(
                        counts.keySet().stream()
                                .filter(name -> args.length == 2 || glob.matches(args[2], name))
                                .toArray());
    }

    private static Reply subscribers(
            RedisConnection connection, SubscriptionKind kind, byte[][] args) {
        return new Reply.Array(
                Replies.from(args, 2).stream()
                        .flatMap(
                                name ->
                                        Stream.of(
                                                Reply.bulk(name),
                                                Reply.of(
                                                        connection
                                                                .session()
                                                                .description()
                                                                .subscriberCount(kind, name))))
                        .toList());
    }
}
