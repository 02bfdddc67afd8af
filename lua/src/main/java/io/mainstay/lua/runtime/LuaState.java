package io.mainstay.lua.runtime;

import io.mainstay.lua.compiler.LuaInstruction;
import io.mainstay.lua.compiler.LuaNumberParser;
import io.mainstay.lua.compiler.LuaPrototype;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Supplier;

/// One run of a script. Runs share only frozen tables and compiled code, so nothing passes from one
/// to the next. Confined to one thread.
public final class LuaState {

    /// Bounds the calls that use the JVM's stack: `pcall`, metamethods, callbacks and coroutines.
    private static final int MAX_NESTED_CALLS = 50;

    private final LuaTable globals;
    private final LuaTable stringMetatable;
    private final LuaBudget budget;
    private final List<Object> attachments = new ArrayList<>(2);
    private @Nullable Map<Object, Integer> objectIds;
    private int lastObjectId;
    private int nestedCalls;

    final LuaThread main = new LuaThread(this);
    LuaThread current = main;

    /// @param globals a frozen table that has the key `_G`
    public LuaState(LuaTable globals, LuaTable stringMetatable, long maxSteps, long maxBytes) {
        this.globals = globals.frozenCopy();
        this.stringMetatable = stringMetatable;
        budget = new LuaBudget(this, maxSteps, maxBytes);
        setGlobal("_G", this.globals);
    }

    public LuaBudget budget() {
        return budget;
    }

    public LuaThread currentThread() {
        return current;
    }

    /// Replaces an existing global for this run.
    public void setGlobal(String name, Object value) {
        globals.replace(name, value);
    }

    /// Keeps the state of a library for this run.
    public <T> T attach(T state) {
        attachments.add(state);
        return state;
    }

    public <T> Optional<T> attachment(Class<T> type) {
        for (Object state : attachments) {
            if (type.isInstance(state)) {
                return Optional.of(type.cast(state));
            }
        }
        return Optional.empty();
    }

    public LuaFunction load(LuaPrototype chunk) {
        return new LuaClosure(chunk);
    }

    /// Calls a function and returns its results.
    ///
    /// @throws LuaException if it fails. Its frames remain, for [#position]
    /// @throws LuaLimitException if the run exceeds its budget
    public @Nullable Object[] call(@Nullable Object function, @Nullable Object... arguments) {
        return current.call(function, arguments);
    }

    /// Calls a function and returns its first result.
    public @Nullable Object callForValue(@Nullable Object function, @Nullable Object... arguments) {
        @Nullable Object[] results = call(function, arguments);
        return results.length == 0 ? null : results[0];
    }

    /// Returns `true` and the results of a call, or `false` and its error.
    public @Nullable Object[] protect(Supplier<@Nullable Object[]> call) {
        LuaFrame frame = current.frame;
        int top = current.top;
        try {
            @Nullable Object[] results = call.get();
            @Nullable Object[] outcome = new Object[results.length + 1];
            outcome[0] = true;
            System.arraycopy(results, 0, outcome, 1, results.length);
            return outcome;
        } catch (LuaException e) {
            current.frame = frame;
            current.top = top;
            return LuaValues.of(false, e.value());
        }
    }

    public LuaTable newTable() {
        LuaTable table = new LuaTable();
        budget.allocate(table.bytes());
        return table;
    }

    /// Sets a key without metamethods.
    public void rawSet(LuaTable table, @Nullable Object key, @Nullable Object value) {
        budget.allocate(put(table, key, value));
    }

    /// Adds the next item to a table that is being built. A nil takes a position too.
    public void append(LuaTable table, @Nullable Object value) {
        long before = table.bytes();
        table.initItem(table.positions() + 1, value);
        budget.step(1);
        budget.allocate(table.bytes() - before);
    }

    /// Returns a part of a string, and charges for it.
    public String substring(String string, int start, int end) {
        budget.allocateString(end - start);
        return string.substring(start, end);
    }

    public void checkWritable(LuaTable table) {
        if (table.isFrozen()) {
            throw runtimeError("Attempt to modify a readonly table");
        }
    }

    public @Nullable LuaTable metatable(@Nullable Object value) {
        if (value instanceof LuaTable table) {
            return table.metatable();
        }
        return value instanceof String ? stringMetatable : null;
    }

    public @Nullable Object metamethod(@Nullable Object value, String event) {
        LuaTable metatable = metatable(value);
        if (metatable == null) {
            return null;
        }
        budget.step(2);
        return metatable.get(event);
    }

    /// Returns a number or the number in a string, and otherwise `null`.
    public @Nullable Double toNumber(@Nullable Object value) {
        if (value instanceof String string) {
            budget.step(8L + string.length());
            return LuaNumberParser.parse(string);
        }
        return value instanceof Double number ? number : null;
    }

    /// Returns a string or a formatted number, and otherwise `null`.
    public @Nullable String toText(@Nullable Object value) {
        if (value instanceof Double number) {
            String text = LuaNumberFormat.format(budget, number);
            budget.count(LuaBudget.OBJECT_BYTES + text.length());
            return text;
        }
        return value instanceof String string ? string : null;
    }

    /// Formats any value without metamethods. A counter takes the place of an object's address.
    public String describe(@Nullable Object value) {
        String text = toText(value);
        if (text != null) {
            return text;
        }
        if (value == null || value instanceof Boolean) {
            return Objects.toString(value, "nil");
        }
        if (value == LuaValues.JSON_NULL) {
            return "userdata: (nil)";
        }
        if (objectIds == null) {
            // Weak, because the budget does not see these references. An entry disappears only when
            // the script can no longer ask for it.
            objectIds = new WeakHashMap<>();
        }
        budget.step(32);
        budget.allocate(3 * LuaBudget.OBJECT_BYTES);
        int id = objectIds.computeIfAbsent(value, _ -> ++lastObjectId);
        return LuaValues.typeName(value) + ": 0x" + HexFormat.of().toHexDigits(id);
    }

    /// Returns `chunk:line` of an active call, or `null` if it is not a Lua function.
    ///
    /// @param level 0 for the running function, 1 for its caller, and so on
    public @Nullable String position(int level) {
        LuaFrame frame = current.frame;
        long remaining = level;
        for (; remaining > 0 && frame != null; frame = frame.caller) {
            budget.step(1);
            remaining -= 1L + frame.tailCalls;
        }
        return remaining == 0 && frame != null ? frame.position() : null;
    }

    /// Returns an error that starts with the [#position] of a call.
    public LuaException error(int level, String message) {
        String position = position(level);
        String text = position == null ? message : position + ": " + message;
        budget.allocateString(text.length());
        return new LuaException(text);
    }

    /// Returns the error of a native function, which names the line that called it.
    public LuaException error(String message) {
        return error(1, message);
    }

    public LuaException runtimeError(String message) {
        return error(0, message);
    }

    LuaException typeError(String action, @Nullable Object value, int operand) {
        LuaInstruction.Variable variable =
                current.frame == null ? null : current.frame.variable(operand);
        String type = "a " + LuaValues.typeName(value) + " value";
        return runtimeError(
                "attempt to "
                        + action
                        + " "
                        + (variable == null
                                ? type
                                : variable.kind() + " '" + variable.name() + "' (" + type + ")"));
    }

    LuaTable globals() {
        return globals;
    }

    /// Sets a key, and returns the bytes by which the table grew.
    long put(LuaTable table, @Nullable Object key, @Nullable Object value) {
        checkWritable(table);
        if (key == null || (key instanceof Double number && number.isNaN())) {
            throw runtimeError("table index is " + (key == null ? "nil" : "NaN"));
        }
        budget.compare(key);
        long before = table.bytes();
        long grown = Math.max(0, table.put(key, value).bytes() - before);
        budget.step(1 + grown / 16);
        return grown;
    }

    void enterNested() {
        if (nestedCalls >= MAX_NESTED_CALLS) {
            throw runtimeError("C stack overflow");
        }
        budget.step(4);
        nestedCalls++;
    }

    void leaveNested() {
        nestedCalls--;
    }
}
