package io.mainstay.keyspace.rules.script;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.rules.ExecutionAbortedException;
import io.mainstay.lua.library.LuaSandbox;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaFreezer;
import io.mainstay.lua.runtime.LuaFunction;
import io.mainstay.lua.runtime.LuaLimitException;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// One run of a script. A Lua error keeps the script's earlier writes, as in Redis. Exceeding a
/// limit undoes the whole request.
final class ScriptRun {

    private static final LuaSandbox SANDBOX = new LuaSandbox(RedisLuaLibrary::addTo);

    private static final LuaSandbox FUNCTION_SANDBOX =
            new LuaSandbox(RedisLuaLibrary::addForFunctions);

    private final Execution execution;
    private final CompiledScript script;
    private final boolean isReadOnlyCommand;
    private final LuaState lua;

    /// Null unless the code is a library.
    private final @Nullable FunctionRegistrations functions;

    /// The interpreter's steps that have been charged to the request's budget.
    private long chargedSteps;

    ScriptRun(Execution execution, CompiledScript script, boolean isReadOnlyCommand) {
        this(execution, script, isReadOnlyCommand, null);
    }

    /// @param script for a function, its library with the function's name and flags
    ScriptRun(
            Execution execution,
            CompiledScript script,
            boolean isReadOnlyCommand,
            @Nullable FunctionRegistrations functions) {
        this.functions = functions;
        this.execution = execution;
        this.script = script;
        this.isReadOnlyCommand = isReadOnlyCommand;
        lua =
                (functions == null ? SANDBOX : FUNCTION_SANDBOX)
                        .open(
                                execution.budget().remaining(),
                                (long) execution.budget().scriptMemoryMib() << 20,
                                execution.nextRandom());
        lua.attach(this);
        if (functions != null) {
            lua.attach(functions);
        }
    }

    Execution execution() {
        return execution;
    }

    Reply run(Arguments args, int keyCount) {
        if (execution.isConfined() && script.flags().contains("no-cluster")) {
            return new Reply.Failure(
                    "ERR Can not run script on cluster, 'no-cluster' flag is set.");
        }
        if (script.hasShebang() && !script.declaresNoWrites()) {
            if (isReadOnlyCommand) {
                return new Reply.Failure(
                        "ERR Can not execute a script with write flag using *_ro command.");
            }
            if (script.allowsOutOfMemory()) {
                execution.admitWrites();
            } else if (execution.isOverMemoryLimit()) {
                return new Reply.Failure(Execution.OUT_OF_MEMORY);
            }
        }
        return withinLimits(
                () ->
                        evaluate(
                                strings(args.range(3, 3 + keyCount)),
                                strings(args.from(3 + keyCount))));
    }

    /// Runs a library's top level, which registers its functions. Returns `OK` or an error.
    Reply register() {
        return withinLimits(
                () -> {
                    try {
                        lua.callForValue(lua.load(script.code()));
                        return Reply.OK;
                    } catch (LuaException e) {
                        return new Reply.Failure(
                                "ERR Error registering functions: " + messageOf(e));
                    }
                });
    }

    private Reply withinLimits(Supplier<Reply> work) {
        int database = execution.database();
        boolean isResp3 = execution.isResp3();
        execution.setResp3(false);
        try {
            Reply reply = work.get();
            chargeSteps();
            return reply;
        } catch (LuaLimitException e) {
            // Throws if it was the steps that ran out.
            chargeSteps();
            throw new ExecutionAbortedException(
                    "ERR script exceeded the memory limit of "
                            + execution.budget().scriptMemoryMib()
                            + " MiB and had no effect; process fewer elements at a time");
        } finally {
            execution.select(database);
            execution.setResp3(isResp3);
        }
    }

    /// Runs a command for the script.
    Reply call(byte[][] command) {
        if (functions != null && functions.isOpen()) {
            return new Reply.Failure("ERR Commands cannot run while a library is loaded");
        }
        CommandSpec spec = execution.commands().find(command);
        if (spec == null) {
            return rejection(command);
        }
        if (spec.has(CommandFlag.NO_SCRIPT)) {
            return new Reply.Failure("ERR This Redis command is not allowed from script");
        }
        if (!spec.isRead() && (isReadOnlyCommand || script.declaresNoWrites())) {
            return new Reply.Failure("ERR Write commands are not allowed from read-only scripts.");
        }
        chargeSteps();
        long before = execution.budget().remaining();
        Reply reply = execution.call(spec, command);
        if (reply instanceof Reply.ReceiverCount published) {
            reply = Reply.of(execution.receiverCount(published));
        }
        long steps = before - execution.budget().remaining();
        chargedSteps += steps;
        lua.budget().step(steps);
        return reply;
    }

    private Reply rejection(byte[][] command) {
        lua.budget().step(100);
        Reply.Failure rejection = execution.commands().rejection(command);
        return rejection.message().startsWith("ERR wrong number")
                ? new Reply.Failure("ERR Wrong number of args calling Redis command from script")
                : rejection;
    }

    private String messageOf(LuaException e) {
        String message =
                e.value() instanceof LuaTable table
                        ? Objects.requireNonNullElse(
                                lua.toText(table.get("err")), "ERR unknown error")
                        : "ERR " + lua.describe(e.value());
        lua.budget().step(message.length());
        return message;
    }

    private Reply evaluate(LuaTable keys, LuaTable arguments) {
        if (functions == null) {
            lua.setGlobal("KEYS", keys);
            lua.setGlobal("ARGV", arguments);
        }
        try {
            Object result = lua.callForValue(lua.load(script.code()));
            if (functions != null) {
                LuaFunction function = functions.closeAndGet(script.sha());
                // The next call would not see a change.
                LuaFreezer.freeze(function, lua.budget());
                result = lua.callForValue(function, keys, arguments);
            }
            return new LuaReplyConverter(lua, execution).toReply(result);
        } catch (LuaException e) {
            String message = messageOf(e);
            String position = lua.position(0) == null ? lua.position(1) : lua.position(0);
            return new Reply.Failure(
                    LuaValues.beforeZero(message)
                            + " script: "
                            + script.sha()
                            + ", on "
                            + (position == null ? "=[C]:-1" : "@" + position)
                            + ".");
        }
    }

    private void chargeSteps() {
        execution.budget().charge(lua.budget().usedSteps() - chargedSteps);
        chargedSteps = lua.budget().usedSteps();
    }

    private LuaTable strings(List<byte[]> values) {
        LuaTable table = lua.newTable();
        for (byte[] value : values) {
            lua.budget().allocateString(value.length);
            lua.append(table, Bytes.latin1(value));
        }
        return table;
    }
}
