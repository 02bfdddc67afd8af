package io.mainstay.gateway.script;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.token.JwtRule;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.lua.compiler.LuaCompiler;
import io.mainstay.lua.compiler.LuaPrototype;
import io.mainstay.lua.compiler.LuaSyntaxException;

import org.jspecify.annotations.Nullable;

/// The compiled script of a filter, with its limits. Immutable and shared by all threads.
///
/// @param namespace the namespace of the Redis keys that the script reads
/// @param timeoutMs the timeout of each Redis command
/// @param jwt `null` if the script cannot verify tokens
public record GatewayScript(
        LuaPrototype code,
        long maxSteps,
        long maxBytes,
        String namespace,
        int database,
        long timeoutMs,
        @Nullable JwtRule jwt) {

    private static final int MAX_SOURCE_BYTES = 32 << 10;
    private static final long DEFAULT_STEPS = 100_000;

    /// A script delays the other requests of its event loop while it runs.
    private static final long MAX_STEPS = 1_000_000;

    private static final long MIN_BYTES = 64 << 10;
    private static final long DEFAULT_BYTES = 1 << 20;
    private static final long MAX_BYTES = 4 << 20;
    private static final long COMPILED_BYTES_PER_CHAR = 64;

    /// @param canWait false for a response script, which has no lookups
    public static GatewayScript of(ClauseArguments args, String namespace, boolean canWait)
            throws BadClauseException {
        long maxBytes = args.bytes("maxMemory", DEFAULT_BYTES);
        if (maxBytes < MIN_BYTES || maxBytes > MAX_BYTES) {
            throw args.invalid("maxMemory", args.text("maxMemory", ""), "64KB to 4MB");
        }
        return new GatewayScript(
                compile(HeaderFields.toWireString(args.required("source"))),
                args.number("maxSteps", DEFAULT_STEPS, 1, MAX_STEPS),
                maxBytes,
                namespace,
                canWait ? (int) args.number("database", 0, 0, RedisCommands.DATABASES - 1) : 0,
                canWait ? args.durationMs("timeout", 5_000, 1, 60_000) : 0,
                JwtRuleParser.parse(args, canWait));
    }

    private static LuaPrototype compile(String source) throws BadClauseException {
        if (source.length() > MAX_SOURCE_BYTES) {
            throw new BadClauseException(
                    "the script has %,d bytes, allowed: %,d"
                            .formatted(source.length(), MAX_SOURCE_BYTES));
        }
        try {
            return LuaCompiler.compile(source, "script");
        } catch (LuaSyntaxException e) {
            throw new BadClauseException("the script does not compile: " + e.getMessage());
        }
    }

    public static boolean isScript(Clause filter) {
        return filter.name().equals("RequestScript") || filter.name().equals("ResponseScript");
    }

    /// Estimates the heap of a filter's code without compiling it. Returns 0 for other filters.
    public static long compiledBytes(Clause filter) {
        return isScript(filter)
                ? COMPILED_BYTES_PER_CHAR
                        * filter.args().values().stream().mapToLong(String::length).sum()
                : 0;
    }
}
