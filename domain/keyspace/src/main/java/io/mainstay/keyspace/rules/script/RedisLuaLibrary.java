package io.mainstay.keyspace.rules.script;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;

/// The `redis` table of scripts, which Valkey also calls `server`.
final class RedisLuaLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(RedisLuaLibrary.class);
    private static final int MAX_LOGGED_CHARACTERS = 1_024;

    private RedisLuaLibrary() {}

    static void addTo(LuaTable globals) {
        LuaTable redis = create().freeze();
        // Each run replaces KEYS and ARGV.
        globals.put("redis", redis).put("server", redis).put("KEYS", false).put("ARGV", false);
    }

    static void addForFunctions(LuaTable globals) {
        LuaTable redis =
                create().define("register_function", FunctionRegistrations::register).freeze();
        globals.put("redis", redis).put("server", redis);
    }

    private static LuaTable create() {
        return new LuaTable()
                .define("call", args -> call(args, true))
                .define("pcall", args -> call(args, false))
                .define("error_reply", args -> reply(args, true))
                .define("status_reply", args -> reply(args, false))
                .define("sha1hex", RedisLuaLibrary::sha1)
                .define("setresp", RedisLuaLibrary::setResp)
                .define("acl_check_cmd", RedisLuaLibrary::isPermitted)
                .define("log", RedisLuaLibrary::log)
                .define("set_repl", RedisLuaLibrary::setReplication)
                .define("replicate_commands", _ -> true)
                .define("breakpoint", _ -> false)
                .define("debug", _ -> LuaValues.NONE)
                .put("LOG_DEBUG", 0.0)
                .put("LOG_VERBOSE", 1.0)
                .put("LOG_NOTICE", 2.0)
                .put("LOG_WARNING", 3.0)
                .put("REPL_NONE", 0.0)
                .put("REPL_AOF", 1.0)
                .put("REPL_SLAVE", 2.0)
                .put("REPL_REPLICA", 2.0)
                .put("REPL_ALL", 3.0)
                .put("REDIS_VERSION", "7.2.4")
                .put("REDIS_VERSION_NUM", (double) 0x070204);
    }

    private static @Nullable Object call(LuaArguments args, boolean raisesErrors) {
        byte[][] command = command(args);
        Reply reply =
                command == null
                        ? new Reply.Failure("ERR " + invalidCommand(args))
                        : run(args).call(command);
        Object result = converter(args).toLua(reply);
        if (raisesErrors && reply instanceof Reply.Failure) {
            throw new LuaException(result);
        }
        return result;
    }

    /// Returns `null` unless there are arguments, and all are strings or numbers.
    private static byte @Nullable [][] command(LuaArguments args) {
        byte[][] command = new byte[args.count()][];
        for (int i = 0; i < command.length; i++) {
            Object argument = args.get(i + 1);
            if (!LuaValues.isStringLike(argument)) {
                return null;
            }
            // Unlike `tostring`, this keeps all digits of a number.
            String text =
                    argument instanceof Double number
                            ? RedisNumbers.format(number + 0.0)
                            : args.string(i + 1);
            args.budget().step(4);
            args.budget().allocateString(text.length());
            command[i] = Bytes.latin1(text);
        }
        return command.length == 0 ? null : command;
    }

    private static String invalidCommand(LuaArguments args) {
        return args.count() == 0
                ? "Please specify at least one argument for this redis lib call"
                : "Lua redis lib command arguments must be strings or integers";
    }

    private static Object reply(LuaArguments args, boolean isError) {
        if (args.count() != 1 || !(args.get(1) instanceof String text)) {
            return converter(args).wrap("err", "ERR wrong number or type of arguments");
        }
        if (!isError) {
            return converter(args).wrap("ok", text);
        }
        args.budget().scan(text.length());
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\r' || text.charAt(end - 1) == '\n')) {
            end--;
        }
        String message = args.lua().substring(text, text.startsWith("-") ? 1 : 0, end);
        return converter(args).wrap("err", message.contains(" ") ? message : "ERR " + message);
    }

    private static Object sha1(LuaArguments args) {
        require(args, args.count() == 1, "wrong number of arguments");
        String text = Objects.requireNonNullElse(args.lua().toText(args.get(1)), "");
        args.budget().scan(256L + text.length());
        args.budget().allocateString(40L + text.length());
        return CompiledScript.sha1(Bytes.latin1(text));
    }

    private static Object setResp(LuaArguments args) {
        require(args, args.count() == 1, "redis.setresp() requires one argument.");
        int version = args.intValue(1);
        require(args, version == 2 || version == 3, "RESP version must be 2 or 3.");
        run(args).execution().setResp3(version == 3);
        return LuaValues.NONE;
    }

    private static Object isPermitted(LuaArguments args) {
        byte[][] command = command(args);
        CommandSpec spec = command == null ? null : run(args).execution().commands().find(command);
        if (spec == null) {
            throw error(args, "Invalid command passed to redis.acl_check_cmd()");
        }
        return run(args).execution().isPermitted(spec);
    }

    /// Logs at debug level, because every replica runs a script, and does so again in a replay.
    private static Object log(LuaArguments args) {
        require(args, args.count() >= 2, "redis.log() requires two arguments or more.");
        int level = args.intValue(1);
        require(args, level >= 0 && level <= 3, "Invalid log level.");
        StringBuilder line = new StringBuilder();
        for (int n = 2; n <= args.count() && line.length() < MAX_LOGGED_CHARACTERS; n++) {
            String text = Objects.requireNonNullElse(args.lua().toText(args.get(n)), "");
            line.append(' ').append(text, 0, Math.min(text.length(), MAX_LOGGED_CHARACTERS));
        }
        args.budget().scan(line.length());
        if (LOG.isDebugEnabled()) {
            LOG.debug(
                    "Script log at level {}:{}",
                    level,
                    line.toString().replaceAll("\\p{Cntrl}", " "));
        }
        return LuaValues.NONE;
    }

    /// Accepts only the default, because every replica runs the script.
    private static Object setReplication(LuaArguments args) {
        require(args, args.count() == 1, "redis.set_repl() requires one argument.");
        require(
                args,
                (args.intValue(1) & ~3) == 0,
                "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
        require(
                args,
                args.intValue(1) == 3,
                "redis.set_repl() supports only REPL_ALL: Mainstay replicates every write");
        return LuaValues.NONE;
    }

    static void require(LuaArguments args, boolean valid, String message) {
        if (!valid) {
            throw error(args, message);
        }
    }

    static LuaException error(LuaArguments args, String message) {
        return new LuaException(converter(args).toLua(new Reply.Failure("ERR " + message)));
    }

    private static ScriptRun run(LuaArguments args) {
        return args.lua().attachment(ScriptRun.class).orElseThrow();
    }

    private static LuaReplyConverter converter(LuaArguments args) {
        return new LuaReplyConverter(args.lua(), run(args).execution());
    }
}
