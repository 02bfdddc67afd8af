package io.mainstay.head.http.redis;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ByteText;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// An authorized request about one database. Runs commands, and maps their errors to responses.
record KeyspaceAdminCall(
        AdminRequest request, KeyspaceService keyspace, String namespace, int database) {

    private static final int MAX_AUDITED_KEY_BYTES = 200;

    static KeyspaceAdminCall of(AdminRequest request, KeyspaceService keyspace)
            throws BadRequestException {
        String number = request.pathParams().isEmpty() ? "0" : request.pathParam(0);
        if (!number.matches("\\d{1,2}") || Integer.parseInt(number) >= RedisCommands.DATABASES) {
            throw new BadRequestException(
                    "database",
                    "database has an invalid value: '" + number + "'",
                    "0 to " + (RedisCommands.DATABASES - 1));
        }
        return new KeyspaceAdminCall(
                request, keyspace, request.namespace(), Integer.parseInt(number));
    }

    /// Builds a command from byte arrays, strings and numbers.
    static byte[][] command(Object... arguments) {
        return Arrays.stream(arguments)
                .map(
                        argument ->
                                argument instanceof byte[] bytes
                                        ? bytes
                                        : Bytes.latin1(argument.toString()))
                .toArray(byte[][]::new);
    }

    static List<Reply> items(Reply reply) {
        return reply instanceof Reply.MapOf map ? map.items() : ((Reply.Array) reply).items();
    }

    static byte[] bytes(Reply reply) {
        return reply instanceof Reply.Real real
                ? Bytes.latin1(real.text())
                : ((Reply.Bulk) reply).bytes();
    }

    static long integer(Reply reply) {
        return ((Reply.Int) reply).value();
    }

    /// Runs commands as one transaction, and calls `then` on the event loop if all succeed.
    void execute(List<byte[][]> commands, Consumer<List<Reply>> then) {
        Consumer<Runnable> loop = request.onLoop(Runnable::run);
        request.whenDone(
                keyspace.execute(namespace, database, commands, loop::accept),
                reply -> {
                    if (requireSuccess(reply)
                            && items(reply).stream().allMatch(this::requireSuccess)) {
                        then.accept(items(reply));
                    }
                });
    }

    void executeOne(byte[][] command, Consumer<Reply> then) {
        execute(List.<byte[][]>of(command), replies -> then.accept(replies.getFirst()));
    }

    /// Runs a command, and calls `then` on the event loop with its reply, which may be an error.
    void executeUnchecked(byte[][] command, Consumer<Reply> then) {
        Consumer<Runnable> loop = request.onLoop(Runnable::run);
        request.whenDone(
                keyspace.execute(namespace, database, List.<byte[][]>of(command), loop::accept),
                reply ->
                        then.accept(
                                reply instanceof Reply.Failure ? reply : items(reply).getFirst()));
    }

    /// Names a key for the audit log.
    String describe(byte[] key) {
        return "'%s' of database %d"
                .formatted(ByteText.encode(key, MAX_AUDITED_KEY_BYTES), database);
    }

    /// Writes a change to the audit log. Omits the text of an error, which may quote a value.
    void audit(String action, Reply reply) {
        String outcome = "Done";
        if (reply instanceof Reply.Failure(String message)) {
            outcome = message.startsWith("UNKNOWN") ? "Unknown" : "Rejected";
        }
        AdminAuditLog.log(
                request.principal(), action + AdminAuditLog.namespaceSuffix(namespace), outcome);
    }

    /// Audits a change and responds when it has completed.
    void respondAfter(String action, CompletableFuture<Reply> change) {
        request.whenDone(
                change,
                reply -> {
                    audit(action, reply);
                    if (requireSuccess(reply)) {
                        request.respond(200, new EmptyJson());
                    }
                });
    }

    /// Responds and returns false if the reply is an error.
    boolean requireSuccess(Reply reply) {
        if (!(reply instanceof Reply.Failure(String message))) {
            return true;
        }
        switch (message.split(" ", 2)[0]) {
            case "ERR" ->
                    request.respondError(400, "invalid", message.substring("ERR ".length()), "");
            case "CONFLICT" ->
                    request.respondError(
                            409, "conflict", message.substring("CONFLICT ".length()), "");
            case "WRONGTYPE", "CROSSSLOT", "BUSYGROUP", "NOGROUP" ->
                    request.respondError(409, "conflict", message, "");
            case "OOM", "EXECABORT" ->
                    request.respondError(
                            409,
                            "out-of-memory",
                            message,
                            "less data, or a higher memory limit or quota");
            case "UNKNOWN" -> request.respondError(503, "UNKNOWN", message, "");
            default ->
                    request.respondError(
                            503, "UNAVAILABLE", message, "a retry of the same request");
        }
        return false;
    }
}
