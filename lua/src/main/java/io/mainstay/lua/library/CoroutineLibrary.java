package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaBudget;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaThread;
import io.mainstay.lua.runtime.LuaValues;
import io.mainstay.lua.runtime.NativeFunction;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Locale;

/// The `coroutine` table. Coroutines run on the script's Java thread and share its budget.
final class CoroutineLibrary {

    private CoroutineLibrary() {}

    static LuaTable create() {
        return new LuaTable()
                .define("create", LuaThread::create)
                .define("resume", args -> resume(args.lua(), coroutine(args), args.from(2)))
                .define(
                        "running",
                        args ->
                                args.lua().currentThread().isMain()
                                        ? null
                                        : args.lua().currentThread())
                .define("status", args -> status(args.lua(), coroutine(args)))
                .define("wrap", args -> wrap(LuaThread.create(args)))
                .define("yield", CoroutineLibrary::suspend);
    }

    private static LuaThread coroutine(LuaArguments args) {
        if (args.get(1) instanceof LuaThread thread) {
            return thread;
        }
        throw args.invalid(1, "coroutine expected");
    }

    private static String status(LuaState lua, LuaThread thread) {
        lua.budget().allocate(2 * LuaBudget.OBJECT_BYTES);
        return thread.status().name().toLowerCase(Locale.ROOT);
    }

    private static @Nullable Object[] resume(
            LuaState lua, LuaThread thread, @Nullable Object[] values) {
        return thread.status() == LuaThread.Status.SUSPENDED
                ? lua.protect(() -> thread.resume(values))
                : LuaValues.of(false, "cannot resume " + status(lua, thread) + " coroutine");
    }

    private static Object suspend(LuaArguments args) {
        args.lua().currentThread().suspend(args.from(1));
        return LuaValues.NONE;
    }

    private static Object wrap(LuaThread thread) {
        return new NativeFunction(
                args -> {
                    @Nullable Object[] outcome = resume(args.lua(), thread, args.from(1));
                    if (LuaValues.isTrue(outcome[0])) {
                        return Arrays.copyOfRange(outcome, 1, outcome.length);
                    }
                    String message = args.lua().toText(outcome[1]);
                    throw message == null
                            ? new LuaException(outcome[1])
                            : args.lua().error(message);
                },
                thread);
    }
}
