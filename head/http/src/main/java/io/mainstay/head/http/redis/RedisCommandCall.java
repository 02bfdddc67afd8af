package io.mainstay.head.http.redis;

import io.mainstay.access.api.Action;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ByteText;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.RedisCommands;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Runs one command of the console's command line. Any command that goes through the log needs the permission to write.
final class RedisCommandCall {

    private static final int BODY_BYTES = 256 << 10;

    /// The commands about a connection or a node, which only the Redis port serves.
    private static final Set<String> CONNECTION_COMMANDS =
            Set.of(
                    """
            ACL ASKING AUTH CLIENT CLUSTER COMMAND CONFIG DISCARD EXEC HELLO INFO LATENCY MONITOR
            MULTI PSUBSCRIBE PUBSUB PUNSUBSCRIBE QUIT READONLY READWRITE RESET ROLE SELECT SENTINEL
            SLOWLOG SSUBSCRIBE SUBSCRIBE SUNSUBSCRIBE UNSUBSCRIBE UNWATCH WAIT WAITAOF WATCH
            """
                            .strip()
                            .split("\\s"));

    private record CommandBody(List<String> arguments) {}

    private RedisCommandCall() {}

    static void run(KeyspaceAdminCall call) {
        call.request()
                .readBody(
                        BODY_BYTES,
                        CommandBody.class,
                        body ->
                                run(
                                        call,
                                        body.arguments().stream()
                                                .map(ByteText::decode)
                                                .toArray(byte[][]::new)));
    }

    private static void run(KeyspaceAdminCall call, byte[][] command) throws BadRequestException {
        AdminRequest request = call.request();
        if (command.length == 0) {
            throw new BadRequestException(
                    "arguments", "arguments is empty", "a command and its arguments");
        }
        String name = keyword(command[0]);
        if (CONNECTION_COMMANDS.contains(name)) {
            throw new BadRequestException(
                    "needs-connection",
                    name + " needs a connection to the Redis port: use redis-cli",
                    "commands on keys, scripts and PUBLISH");
        }
        CommandSpec spec = RedisCommands.find(command);
        if (spec == null) {
            request.respond(200, RedisReplyFormatter.format(RedisCommands.rejection(command)));
            return;
        }
        if (!spec.isRead() && !request.authorize(Action.WRITE, RedisRoutes.keysOf(request))) {
            return;
        }
        if (blocks(spec, command)) {
            throw new BadRequestException(
                    "blocking", name + " would block: use redis-cli", "its non-blocking form");
        }
        call.executeUnchecked(
                command,
                reply -> {
                    if (!spec.isRead()) {
                        List<byte[]> keys = spec.keys().keysOf(command);
                        call.audit(
                                "Redis command %s on %s"
                                        .formatted(
                                                spec.name(),
                                                keys.isEmpty()
                                                        ? "database " + call.database()
                                                        : call.describe(keys.getFirst())),
                                reply);
                    }
                    request.respond(200, RedisReplyFormatter.format(reply));
                });
    }

    private static boolean blocks(CommandSpec spec, byte[][] command) {
        return switch (spec.name()) {
            case "xread" -> hasBlockOption(command, 1);
            case "xreadgroup" ->
                    hasBlockOption(command, keyword(command[1]).equals("GROUP") ? 4 : 1);
            default -> spec.has(CommandFlag.BLOCKING);
        };
    }

    private static boolean hasBlockOption(byte[][] command, int firstOption) {
        return Arrays.stream(command)
                .skip(firstOption)
                .map(RedisCommandCall::keyword)
                .takeWhile(option -> !option.equals("STREAMS"))
                .anyMatch("BLOCK"::equals);
    }

    private static String keyword(byte[] argument) {
        return Bytes.latin1(argument).toUpperCase(Locale.ROOT);
    }
}
