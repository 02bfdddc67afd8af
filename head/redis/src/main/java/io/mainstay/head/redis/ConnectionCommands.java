package io.mainstay.head.redis;

import static io.mainstay.head.redis.ServerCommand.Allowed.BEFORE_LOGIN;
import static io.mainstay.head.redis.ServerCommand.Allowed.DURING_TRANSACTION;
import static io.mainstay.head.redis.ServerCommand.Allowed.ON_SENTINEL_PORT;
import static io.mainstay.head.redis.ServerCommand.Allowed.WHILE_SUBSCRIBED;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthResult;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;

import java.util.function.Supplier;

/// `HELLO`, `AUTH`, `PING`, `RESET` and `QUIT`.
final class ConnectionCommands {
    private static final Reply PONG = new Reply.Status("PONG");

    private ConnectionCommands() {}

    static void register(CommandRouter router) {
        router.add("ping", -1, ConnectionCommands::ping, WHILE_SUBSCRIBED, ON_SENTINEL_PORT);
        router.addDeferred("auth", -2, ConnectionCommands::auth, BEFORE_LOGIN, ON_SENTINEL_PORT);
        router.addDeferred("hello", -1, ConnectionCommands::hello, BEFORE_LOGIN, ON_SENTINEL_PORT);
        ServerCommand.Allowed[] always = {
            BEFORE_LOGIN, WHILE_SUBSCRIBED, ON_SENTINEL_PORT, DURING_TRANSACTION
        };
        router.add("reset", 1, ConnectionCommands::reset, always);
        router.add("quit", -1, ConnectionCommands::quit, always);
        router.add(
                "acl|whoami",
                2,
                (connection, _) -> Reply.bulk(connection.login().userName().getBytes(UTF_8)));
    }

    private static Reply ping(RedisConnection connection, byte[][] args) {
        if (args.length > 2) {
            return Replies.wrongArity("ping");
        }
        if (connection.isInSubscriberMode()) {
            return Replies.array("pong", args.length == 1 ? "" : Reply.bulk(args[1]));
        }
        return args.length == 1 ? PONG : Reply.bulk(args[1]);
    }

    private static Reply reset(RedisConnection connection, byte[][] args) {
        connection.reset();
        return new Reply.Status("RESET");
    }

    private static Reply quit(RedisConnection connection, byte[][] args) {
        connection.drain();
        return Reply.OK;
    }

    private static void auth(RedisConnection connection, byte[][] args) {
        if (args.length > 3) {
            connection.finish(Replies.SYNTAX_ERROR);
            return;
        }
        byte[] user = args.length == 3 ? args[1] : Bytes.latin1(RedisLogin.DEFAULT_USER);
        logIn(connection, user, args[args.length - 1], () -> Reply.OK);
    }

    private static void logIn(
            RedisConnection connection, byte[] name, byte[] password, Supplier<Reply> onSuccess) {
        RedisLogin login = connection.login();
        login.authenticate(
                new String(name, UTF_8),
                new String(password, UTF_8),
                result -> {
                    connection.finish(
                            switch (result) {
                                case AuthResult.Granted(Principal user)
                                        when connection.canSwitchTo(user) -> {
                                    connection.logIn(user);
                                    yield onSuccess.get();
                                }
                                case AuthResult.Granted _ -> {
                                    // Commands behind this one are meant for the other namespace.
                                    connection.drain();
                                    yield Replies.error(
                                            "this connection has used another namespace: send RESET before AUTH");
                                }
                                case AuthResult.Denied _ -> RedisLogin.WRONG_PASSWORD;
                                case AuthResult.Unavailable(String reason) when !reason.isEmpty() ->
                                        new Reply.Failure("TRYAGAIN " + reason);
                                case AuthResult.Unavailable _, AuthResult.NeedsFullCheck _ ->
                                        new Reply.Failure("TRYAGAIN too many logins are pending");
                            });
                    if (!connection.subscriptions().isEmpty()
                            && !(login.isLoggedIn() && login.canRead())) {
                        connection.drain();
                    }
                });
    }

    private static void hello(RedisConnection connection, byte[][] args) {
        Long version =
                args.length > 1
                        ? RedisNumbers.parseLong(args[1])
                        : Long.valueOf(connection.isResp3() ? 3 : 2);
        if (version == null || version < 2 || version > 3) {
            connection.finish(
                    version == null
                            ? Replies.error("Protocol version is not an integer or out of range")
                            : new Reply.Failure("NOPROTO unsupported protocol version"));
            return;
        }
        int userAt = 0;
        String name = connection.details().name;
        int at = 2;
        while (at < args.length) {
            String option = Replies.keyword(args[at++]);
            if (option.equals("auth") && at + 1 < args.length) {
                userAt = at;
                at += 2;
            } else if (option.equals("setname") && at < args.length) {
                name = Bytes.latin1(args[at++]);
            } else {
                connection.finish(Replies.error("Syntax error in HELLO option '" + option + "'"));
                return;
            }
        }
        String newName = name;
        Reply invalid = ClientDetails.validate("Client names", name);
        if (invalid != null) {
            connection.finish(invalid);
        } else if (userAt > 0) {
            logIn(
                    connection,
                    args[userAt],
                    args[userAt + 1],
                    () -> greet(connection, version, newName));
        } else if (connection.login().isLoggedIn() || connection.isAnonymousAllowed()) {
            connection.finish(greet(connection, version, name));
        } else {
            connection.finish(
                    new Reply.Failure(
                            "NOAUTH HELLO must be called with the client already authenticated, or with the option AUTH <user> <pass>"));
        }
    }

    private static Reply greet(RedisConnection connection, long version, String name) {
        connection.buffers().encoder().setResp3(version == 3);
        connection.details().name = name;
        connection.identify();
        return Replies.map(
                "server",
                "redis",
                "version",
                RedisHead.VERSION,
                "proto",
                version,
                "id",
                connection.details().id,
                "mode",
                InfoCommands.mode(connection),
                "role",
                ReplicationRole.of(connection).isMaster() ? "master" : "replica",
                "modules",
                Reply.EMPTY_ARRAY);
    }
}
