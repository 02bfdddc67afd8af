package io.mainstay.head.redis;

import static io.mainstay.head.redis.ServerCommand.Allowed.ON_SENTINEL_PORT;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Principal;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The subcommands of `CLIENT`. They reach the connections to this node in the caller's namespace,
/// and those of other users only if the caller's role allows it.
final class ClientCommands {
    private static final Set<String> TYPES =
            Set.of("normal", "pubsub", "master", "replica", "slave");
    private static final int MAX_FILTERS = 16;

    private ClientCommands() {}

    static void register(CommandRouter router) {
        router.add(
                "client|id",
                2,
                (connection, _) -> Reply.of(connection.details().id),
                ON_SENTINEL_PORT);
        router.add(
                "client|getname",
                2,
                (connection, _) ->
                        connection.details().name.isEmpty()
                                ? Reply.NULL
                                : Reply.bulk(connection.details().name),
                ON_SENTINEL_PORT);
        router.add("client|setname", 3, ClientCommands::setName, ON_SENTINEL_PORT);
        router.add("client|setinfo", 4, ClientCommands::setInfo, ON_SENTINEL_PORT);
        router.add("client|info", 2, (connection, _) -> Replies.text(describe(connection)));
        // Reads never affect eviction.
        router.add(
                "client|no-touch",
                3,
                (_, args) ->
                        Set.of("on", "off").contains(Replies.keyword(args[2]))
                                ? Reply.OK
                                : Replies.SYNTAX_ERROR);
        router.addDeferred(
                "client|list",
                -2,
                (connection, args) -> connection.finishWith(list(connection, args)));
        router.addDeferred(
                "client|kill",
                -3,
                (connection, args) -> connection.finishWith(kill(connection, args)));
        router.addDeferred(
                "client|unblock",
                -3,
                (connection, args) -> connection.finishWith(unblock(connection, args)));
    }

    private static Reply setName(RedisConnection connection, byte[][] args) {
        return set(connection, "Client names", args[2], value -> connection.details().name = value);
    }

    private static Reply setInfo(RedisConnection connection, byte[][] args) {
        String option = Replies.keyword(args[2]);
        return switch (option) {
            case "lib-name" ->
                    set(connection, option, args[3], value -> connection.details().library = value);
            case "lib-ver" ->
                    set(
                            connection,
                            option,
                            args[3],
                            value -> connection.details().libraryVersion = value);
            default -> Replies.error("Unrecognized option '" + option + "'");
        };
    }

    private static Reply set(
            RedisConnection connection, String subject, byte[] argument, Consumer<String> setter) {
        String value = Bytes.latin1(argument);
        Reply invalid = ClientDetails.validate(subject, value);
        if (invalid != null) {
            return invalid;
        }
        setter.accept(value);
        connection.identify();
        return Reply.OK;
    }

    private static CompletableFuture<Reply> list(RedisConnection caller, byte[][] args) {
        Predicate<RedisConnection> filter;
        if (args.length > 3 && Replies.keyword(args[2]).equals("id")) {
            Set<@Nullable Long> ids = new HashSet<>();
            Replies.from(args, 3).forEach(id -> ids.add(RedisNumbers.parseLong(id)));
            filter = ids.contains(null) ? null : other -> ids.contains(other.details().id);
        } else {
            filter = parseFilters(caller, args, false);
        }
        return filter == null
                ? CompletableFuture.completedFuture(Replies.SYNTAX_ERROR)
                : visit(caller, Action.MONITOR, filter, ClientCommands::describe)
                        .thenApply(lines -> Replies.text(String.join("", lines)));
    }

    private static CompletableFuture<Reply> kill(RedisConnection caller, byte[][] args) {
        boolean isAddressOnly = args.length == 3;
        Predicate<RedisConnection> filter =
                isAddressOnly ? parseFilter("addr", args[2]) : parseFilters(caller, args, true);
        Reply denied = caller.login().authorize(Action.WRITE, "client|kill");
        if (denied != null || filter == null) {
            return CompletableFuture.completedFuture(
                    denied == null ? Replies.SYNTAX_ERROR : denied);
        }
        return visit(
                        caller,
                        Action.OPERATE,
                        filter,
                        other -> {
                            other.drain();
                            return other;
                        })
                .thenApply(
                        killed -> {
                            if (!isAddressOnly) {
                                return Reply.of(killed.size());
                            }
                            return killed.isEmpty() ? Replies.error("No such client") : Reply.OK;
                        });
    }

    private static CompletableFuture<Reply> unblock(RedisConnection caller, byte[][] args) {
        Predicate<RedisConnection> filter = parseFilter("id", args[2]);
        String reason = args.length == 3 ? "timeout" : Replies.keyword(args[3]);
        Reply denied = caller.login().authorize(Action.WRITE, "client|unblock");
        if (denied != null
                || filter == null
                || args.length > 4
                || !Set.of("timeout", "error").contains(reason)) {
            return CompletableFuture.completedFuture(
                    denied == null ? Replies.SYNTAX_ERROR : denied);
        }
        Reply error =
                reason.equals("error")
                        ? new Reply.Failure("UNBLOCKED client unblocked via CLIENT UNBLOCK")
                        : null;
        return visit(
                        caller,
                        Action.OPERATE,
                        filter,
                        other ->
                                other.openedSession() instanceof KeyspaceSession session
                                        && session.unblock(error))
                .thenApply(unblocked -> Reply.oneIf(unblocked.contains(true)));
    }

    /// Returns null for a syntax error.
    private static @Nullable Predicate<RedisConnection> parseFilters(
            RedisConnection caller, byte[][] args, boolean skipsCallerByDefault) {
        if (args.length % 2 != 0 || args.length > 2 * MAX_FILTERS) {
            return null;
        }
        Predicate<RedisConnection> all = _ -> true;
        boolean skipsCaller = skipsCallerByDefault;
        for (int at = 2; at < args.length; at += 2) {
            String option = Replies.keyword(args[at]);
            String value = Replies.keyword(args[at + 1]);
            Predicate<RedisConnection> filter = parseFilter(option, args[at + 1]);
            if (filter != null) {
                all = all.and(filter);
            } else if (option.equals("skipme") && Set.of("yes", "no").contains(value)) {
                skipsCaller = value.equals("yes");
            } else {
                return null;
            }
        }
        return skipsCaller ? all.and(other -> other != caller) : all;
    }

    private static @Nullable Predicate<RedisConnection> parseFilter(
            String option, byte[] argument) {
        String value = new String(argument, UTF_8);
        String type = Replies.keyword(argument);
        Long number = RedisNumbers.parseLong(argument);
        return switch (option) {
            case "id" -> number == null ? null : other -> other.details().id == number;
            case "maxage" ->
                    number == null
                            ? null
                            : other ->
                                    secondsSince(other, other.details().connectedNanos) >= number;
            case "addr" ->
                    other ->
                            NetUtil.toSocketAddressString(other.channel().remoteAddress())
                                    .equals(value);
            case "laddr" ->
                    other ->
                            NetUtil.toSocketAddressString(other.channel().localAddress())
                                    .equals(value);
            case "user" -> other -> other.login().userName().equals(value);
            case "type" ->
                    TYPES.contains(type)
                            ? other ->
                                    type.equals(
                                            other.subscriptions().isEmpty() ? "normal" : "pubsub")
                            : null;
            default -> null;
        };
    }

    /// Runs an action for each matching connection, on its event loop.
    ///
    /// @param forOtherUsers the permission that the connections of other users need
    private static <T> CompletableFuture<List<T>> visit(
            RedisConnection caller,
            Action forOtherUsers,
            Predicate<RedisConnection> filter,
            Function<RedisConnection, T> action) {
        Principal user = caller.login().user();
        boolean reachesAll = caller.login().isAllowed(forOtherUsers);
        Predicate<RedisConnection> isVisible =
                other ->
                        other.channel().isActive()
                                && !other.isSentinelPort()
                                && other.login().isLoggedIn()
                                && other.login().namespace().equals(user.home())
                                && (reachesAll || other.login().user().name().equals(user.name()));
        Map<Long, T> byId = new ConcurrentSkipListMap<>();
        List<CompletableFuture<?>> visits = new ArrayList<>();
        caller.head().connections().stream()
                .collect(Collectors.groupingBy(RedisConnection::loop))
                .forEach(
                        (loop, connections) -> {
                            Runnable task =
                                    () ->
                                            connections.stream()
                                                    .filter(isVisible.and(filter))
                                                    .forEach(
                                                            other ->
                                                                    byId.put(
                                                                            other.details().id,
                                                                            action.apply(other)));
                            visits.add(CompletableFuture.runAsync(task, loop));
                        });
        return CompletableFuture.allOf(visits.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> List.copyOf(byId.values()));
    }

    private static String describe(RedisConnection connection) {
        ClientDetails details = connection.details();
        Subscriptions subscriptions = connection.subscriptions();
        KeyspaceSession session = connection.openedSession();
        String flags =
                (subscriptions.isEmpty() ? "" : "P")
                        + (connection.isInTransaction() ? "x" : "")
                        + (session != null && session.isBlocked() ? "b" : "");
        ClientBuffers buffers = connection.buffers();
        // Clients parse the fields that are constant here.
        return "id=%d addr=%s laddr=%s fd=0 name=%s age=%d idle=%d flags=%s db=%d sub=%d psub=%d ssub=%d multi=%d qbuf=%d qbuf-free=0 argv-mem=0 obl=0 oll=0 omem=%d tot-mem=%d events=r cmd=%s user=%s redir=-1 resp=%d lib-name=%s lib-ver=%s\n"
                .formatted(
                        details.id,
                        NetUtil.toSocketAddressString(connection.channel().remoteAddress()),
                        NetUtil.toSocketAddressString(connection.channel().localAddress()),
                        details.name,
                        secondsSince(connection, details.connectedNanos),
                        secondsSince(connection, details.lastCommandNanos),
                        flags.isEmpty() ? "N" : flags,
                        connection.database(),
                        subscriptions.of(SubscriptionKind.CHANNEL).size(),
                        subscriptions.of(SubscriptionKind.PATTERN).size(),
                        subscriptions.of(SubscriptionKind.SHARD_CHANNEL).size(),
                        connection.isInTransaction() ? 0 : -1,
                        buffers.inputBytes(),
                        buffers.unreadBytes(),
                        buffers.inputBytes() + buffers.unreadBytes(),
                        details.lastCommand,
                        connection.login().userName().replace(' ', '_'),
                        connection.isResp3() ? 3 : 2,
                        details.library,
                        details.libraryVersion);
    }

    private static long secondsSince(RedisConnection connection, long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(connection.head().clock().nanoTime() - nanos);
    }
}
