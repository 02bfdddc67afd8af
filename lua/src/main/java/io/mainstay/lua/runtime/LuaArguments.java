package io.mainstay.lua.runtime;

import io.mainstay.lua.compiler.LuaInstruction;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// The arguments of a native function, numbered from 1. The typed accessors convert as Lua does, or
/// fail with its message.
public final class LuaArguments {

    /// The most values that a native function returns.
    public static final int MAX_RESULTS = 8_000;

    private final LuaState lua;
    private final LuaThread thread;
    private final LuaFrame frame;
    private final int count;

    LuaArguments(LuaState lua, LuaThread thread, LuaFrame frame) {
        this.lua = lua;
        this.thread = thread;
        this.frame = frame;
        count = thread.top - frame.base;
    }

    public LuaState lua() {
        return lua;
    }

    public LuaBudget budget() {
        return lua.budget();
    }

    public int count() {
        return count;
    }

    /// Returns nil for a missing argument.
    public @Nullable Object get(int n) {
        return n <= count ? thread.stack[frame.base + n - 1] : null;
    }

    public @Nullable Object[] from(int n) {
        return n > count
                ? LuaValues.NONE
                : Arrays.copyOfRange(thread.stack, frame.base + n - 1, frame.base + count);
    }

    public @Nullable Object any(int n) {
        check(n <= count, n, "value expected");
        return get(n);
    }

    public double number(int n) {
        Double number = lua.toNumber(get(n));
        if (number == null) {
            throw wrongType(n, "number");
        }
        return number;
    }

    public long longValue(int n) {
        return LuaValues.toLong(number(n));
    }

    public long longValue(int n, long fallback) {
        return get(n) == null ? fallback : longValue(n);
    }

    public int intValue(int n) {
        return (int) longValue(n);
    }

    public int intValue(int n, int fallback) {
        return (int) longValue(n, fallback);
    }

    public String string(int n) {
        String string = lua.toText(get(n));
        if (string == null) {
            throw wrongType(n, "string");
        }
        return string;
    }

    public String string(int n, String fallback) {
        return get(n) == null ? fallback : string(n);
    }

    public LuaTable table(int n) {
        if (get(n) instanceof LuaTable table) {
            return table;
        }
        throw wrongType(n, "table");
    }

    public LuaFunction function(int n) {
        if (get(n) instanceof LuaFunction function) {
            return function;
        }
        throw wrongType(n, "function");
    }

    public void check(boolean valid, int n, String reason) {
        if (!valid) {
            throw invalid(n, reason);
        }
    }

    public LuaException invalid(int n, String reason) {
        LuaInstruction.Variable callee = frame.caller == null ? null : frame.caller.variable(0);
        String name = callee == null ? "?" : callee.name();
        int shown = callee != null && callee.kind().equals("method") ? n - 1 : n;
        return lua.error(
                shown == 0 && n == 1
                        ? "calling '" + name + "' on bad self (" + reason + ")"
                        : "bad argument #" + shown + " to '" + name + "' (" + reason + ")");
    }

    private LuaException wrongType(int n, String expected) {
        return invalid(
                n,
                expected
                        + " expected, got "
                        + (n > count ? "no value" : LuaValues.typeName(get(n))));
    }
}
