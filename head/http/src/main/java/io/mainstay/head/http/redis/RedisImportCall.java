package io.mainstay.head.http.redis;

import static io.mainstay.head.http.redis.KeyspaceAdminCall.bytes;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/// Runs a batch of the commands that rebuild and count keys, for `mainstay redis import`.
final class RedisImportCall {

    private static final int BODY_BYTES = 12 << 20;
    private static final int MAX_COMMANDS = 10_000;
    private static final List<String> ALLOWED =
            List.of(
                    "DEL COPY APPEND HSET SADD RPUSH ZADD XADD XSETID XGROUP XCLAIM PEXPIREAT DBSIZE STRLEN HLEN SCARD LLEN ZCARD XLEN"
                            .split(" "));

    private RedisImportCall() {}

    static void run(KeyspaceAdminCall call) {
        call.request()
                .readBody(
                        BODY_BYTES,
                        body -> {
                            List<byte[][]> commands = new ArrayList<>();
                            for (JsonRequestBody command : body.objects("commands", MAX_COMMANDS)) {
                                commands.add(parse(command));
                            }
                            body.rejectUnknownFields();
                            commands.add(KeyspaceAdminCall.command("TIME"));
                            call.execute(commands, replies -> respond(call, replies));
                        });
    }

    private static void respond(KeyspaceAdminCall call, List<Reply> replies) {
        call.request()
                .whenDone(
                        call.keyspace().evictedKeys(call.namespace(), call.database()),
                        evicted -> call.request().respond(200, toJson(replies, evicted)));
    }

    private static byte[][] parse(JsonRequestBody command) throws BadRequestException {
        String name = command.requiredString("name");
        List<String> encoded =
                Objects.requireNonNullElse(command.stringList("arguments"), List.of());
        command.rejectUnknownFields();
        if (!ALLOWED.contains(name)) {
            throw new BadRequestException(
                    "name",
                    "command '" + name + "' is not allowed in an import",
                    String.join(", ", ALLOWED));
        }
        byte[][] arguments = new byte[encoded.size() + 1][];
        try {
            Arrays.setAll(
                    arguments,
                    i ->
                            i == 0
                                    ? Bytes.latin1(name)
                                    : Base64.getDecoder().decode(encoded.get(i - 1)));
        } catch (IllegalArgumentException notBase64) {
            throw new BadRequestException(
                    "arguments", "cannot decode an argument of " + name, "base64");
        }
        return arguments;
    }

    private static RedisImportJson toJson(List<Reply> replies, long evictedKeys) {
        List<Long> time =
                KeyspaceAdminCall.items(replies.getLast()).stream()
                        .map(part -> Long.valueOf(Bytes.latin1(bytes(part))))
                        .toList();
        return new RedisImportJson(
                replies.stream().limit(replies.size() - 1L).map(RedisImportCall::result).toList(),
                time.getFirst() * 1_000 + time.getLast() / 1_000,
                evictedKeys);
    }

    private static long result(Reply reply) {
        return switch (reply) {
            case Reply.Int number -> number.value();
            case Reply.Array array -> array.items().size();
            default -> 0;
        };
    }
}
