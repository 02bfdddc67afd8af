package io.mainstay.gateway.script;

import io.mainstay.keyspace.api.Reply;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import java.util.List;
import java.util.Locale;

/// The global `redis`, which reads the keys of the filter's namespace.
final class RedisReadLibrary {

    /// Reads whose cost does not grow with a collection, because they may run on the event loop.
    private static final List<String> COMMANDS =
            List.of(
                    "EXISTS",
                    "GET",
                    "GETBIT",
                    "HEXISTS",
                    "HGET",
                    "HLEN",
                    "HMGET",
                    "LLEN",
                    "PTTL",
                    "SCARD",
                    "SISMEMBER",
                    "SMISMEMBER",
                    "STRLEN",
                    "TTL",
                    "TYPE",
                    "ZCARD",
                    "ZSCORE");

    private static final int MAX_ARGUMENTS = 32;

    private RedisReadLibrary() {}

    static void addTo(LuaTable globals) {
        globals.put("redis", new LuaTable().define("call", RedisReadLibrary::call).freeze());
    }

    private static Object call(LuaArguments args) {
        ScriptRun run = ScriptRun.ofRequest(args);
        String name = ScriptStrings.text(args, 1).toUpperCase(Locale.ROOT);
        if (!COMMANDS.contains(name)) {
            throw args.invalid(1, "allowed: " + String.join(", ", COMMANDS));
        }
        // Several keys would stop working when the namespace is split by hash slot.
        args.check(
                args.count() <= (name.equals("EXISTS") ? 2 : MAX_ARGUMENTS),
                args.count(),
                "too many arguments");
        byte[][] command = new byte[args.count()][];
        for (int i = 0; i < command.length; i++) {
            command[i] = ScriptStrings.bytes(args, i + 1);
            args.budget().allocate(command[i].length);
        }
        return run.await(
                () -> run.lookups.read(run.script, command),
                reply -> LuaValues.of(toLua(args.lua(), reply)));
    }

    /// Converts as a Redis script does, except that a status is a string.
    private static Object toLua(LuaState lua, Reply reply) {
        return switch (reply) {
            case Reply.Null _ -> false;
            case Reply.Int(long value) -> (double) value;
            case Reply.Bulk(byte[] bytes) -> ScriptStrings.ofBytes(lua, bytes);
            case Reply.Status(String text) -> text;
            case Reply.Real real -> real.text();
            case Reply.Array(List<Reply> items) -> {
                LuaTable table = lua.newTable();
                items.forEach(item -> lua.append(table, toLua(lua, item)));
                yield table;
            }
            case Reply.Failure(String message) ->
                    throw ScriptExit.failure(
                            message.startsWith("TRYAGAIN") ? 503 : 500,
                            "redis.call failed: " + message);
            default -> throw ScriptExit.failure(500, "redis.call got an unexpected reply");
        };
    }
}
