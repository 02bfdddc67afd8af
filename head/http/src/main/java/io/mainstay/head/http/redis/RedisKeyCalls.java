package io.mainstay.head.http.redis;

import static io.mainstay.head.http.redis.KeyspaceAdminCall.bytes;
import static io.mainstay.head.http.redis.KeyspaceAdminCall.command;
import static io.mainstay.head.http.redis.KeyspaceAdminCall.integer;
import static io.mainstay.head.http.redis.KeyspaceAdminCall.items;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ByteText;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Lists, shows and deletes keys.
final class RedisKeyCalls {

    private static final int DEFAULT_COUNT = 100;
    private static final int MAX_COUNT = 1_000;
    private static final int COMMANDS_PER_KEY = 4;
    private static final int MAX_NAME_BYTES = 4 << 10;

    private RedisKeyCalls() {}

    static void list(KeyspaceAdminCall call) throws BadRequestException {
        AdminRequest request = call.request();
        if (request.http().params().contains("name")) {
            if (request.http().params().contains("match")
                    || request.http().params().contains("cursor")) {
                throw new BadRequestException(
                        "name", "name cannot be combined with match or cursor", "");
            }
            describe(
                    call,
                    List.of(key(request)),
                    keys -> request.respond(200, new RedisKeysJson(keys, null)));
            return;
        }
        byte[][] scan =
                command(
                        "SCAN",
                        request.query("cursor", "0"),
                        "MATCH",
                        ByteText.decode(request.query("match", "*")),
                        "COUNT",
                        request.query("count", DEFAULT_COUNT, MAX_COUNT));
        call.executeOne(
                scan,
                page ->
                        describe(
                                call,
                                items(items(page).getLast()).stream()
                                        .map(KeyspaceAdminCall::bytes)
                                        .toList(),
                                keys ->
                                        request.respond(
                                                200, new RedisKeysJson(keys, nextCursor(page)))));
    }

    static void show(KeyspaceAdminCall call) throws BadRequestException {
        byte[] key = key(call.request());
        String cursor = call.request().query("cursor", "0");
        boolean isWhole = call.request().queryFlag("whole");
        describe(
                call,
                List.of(key),
                found -> {
                    if (found.isEmpty()) {
                        respondNotFound(call);
                    } else {
                        showValue(call, new RedisValuePage(key, found.getFirst(), cursor, isWhole));
                    }
                });
    }

    private static void showValue(KeyspaceAdminCall call, RedisValuePage page) {
        try {
            call.execute(
                    page.commands(), replies -> call.request().respond(200, page.toJson(replies)));
        } catch (NumberFormatException invalid) {
            call.request()
                    .respondError(
                            400,
                            "cursor",
                            "cursor has an invalid value",
                            "the cursor of the previous page");
        }
    }

    static void delete(KeyspaceAdminCall call) throws BadRequestException {
        byte[] key = key(call.request());
        call.executeUnchecked(
                command("DEL", key),
                deleted -> {
                    call.audit("deletion of Redis key " + call.describe(key), deleted);
                    if (!call.requireSuccess(deleted)) {
                        return;
                    }
                    if (integer(deleted) == 0) {
                        respondNotFound(call);
                    } else {
                        call.request().respond(200, new EmptyJson());
                    }
                });
    }

    static @Nullable String nextCursor(Reply scanned) {
        String cursor = Bytes.latin1(bytes(items(scanned).getFirst()));
        return cursor.equals("0") ? null : cursor;
    }

    /// Describes those of the keys that still exist.
    private static void describe(
            KeyspaceAdminCall call, List<byte[]> keys, Consumer<List<RedisKeyJson>> then) {
        List<byte[][]> commands = new ArrayList<>();
        for (byte[] key : keys) {
            Collections.addAll(
                    commands,
                    command("TYPE", key),
                    command("PTTL", key),
                    command("MEMORY", "USAGE", key),
                    command("PEXPIRETIME", key));
        }
        call.execute(
                commands,
                replies -> {
                    List<RedisKeyJson> found = new ArrayList<>();
                    for (int i = 0; i < replies.size(); i += COMMANDS_PER_KEY) {
                        if (replies.get(i) instanceof Reply.Status(String type)
                                && !type.equals("none")) {
                            long ttlMs = integer(replies.get(i + 1));
                            found.add(
                                    new RedisKeyJson(
                                            name(keys.get(i / COMMANDS_PER_KEY)),
                                            type,
                                            ttlMs < 0 ? null : ttlMs,
                                            ttlMs < 0 ? null : integer(replies.get(i + 3)),
                                            integer(replies.get(i + 2))));
                        }
                    }
                    then.accept(found);
                });
    }

    private static String name(byte[] key) {
        return ByteText.encode(key, MAX_NAME_BYTES) + (key.length > MAX_NAME_BYTES ? "…" : "");
    }

    static byte[] key(AdminRequest request) throws BadRequestException {
        String name = request.query("name", "");
        // The empty string is a valid key.
        if (!request.http().params().contains("name")) {
            throw new BadRequestException("name", "name is missing", "the name of a key");
        }
        return ByteText.decode(name);
    }

    private static void respondNotFound(KeyspaceAdminCall call) {
        call.request()
                .respondError(404, "no-key", "key not found in database " + call.database(), "");
    }
}
