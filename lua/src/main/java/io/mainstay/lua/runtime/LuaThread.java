package io.mainstay.lua.runtime;

import io.mainstay.lua.compiler.LuaInstruction;
import io.mainstay.lua.compiler.LuaPrototype;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/// The stack and the calls of the main script or of a coroutine.
///
/// ```
/// ... | function | parameters and locals | operands | function | ...
///                ^ base of a frame                               ^ top
/// ```
public final class LuaThread {

    private static final int MAX_CALL_DEPTH = 20_000;
    private static final int SLOT_BYTES = 24;
    private static final int INITIAL_SLOTS = 32;

    public enum Status {
        SUSPENDED,
        RUNNING,
        NORMAL,
        DEAD
    }

    private final LuaState lua;
    private Status status = Status.SUSPENDED;
    private @Nullable Object @Nullable [] yielded;

    /// The calls from Java into this thread that have not returned. A yield cannot cross them.
    private int nestedCalls;

    @Nullable Object[] stack = new Object[INITIAL_SLOTS];
    int top;
    @Nullable LuaFrame frame;

    /// The number of values that the last call or `...` left on the stack.
    int openCount;

    LuaThread(LuaState lua) {
        this.lua = lua;
    }

    /// Creates a coroutine for the function in the first argument.
    public static LuaThread create(LuaArguments arguments) {
        arguments.check(arguments.get(1) instanceof LuaClosure, 1, "Lua function expected");
        arguments.budget().allocate(INITIAL_SLOTS * SLOT_BYTES);
        LuaThread thread = new LuaThread(arguments.lua());
        thread.push(arguments.get(1));
        return thread;
    }

    public Status status() {
        return status;
    }

    public boolean isMain() {
        return this == lua.main;
    }

    /// Runs a suspended coroutine, and returns the values that it yields or returns.
    public @Nullable Object[] resume(@Nullable Object[] arguments) {
        LuaThread resumer = lua.current;
        lua.enterNested();
        resumer.status = Status.NORMAL;
        status = Status.RUNNING;
        lua.current = this;
        try {
            pushAll(arguments);
            if (frame == null) {
                enter(0, LuaInstruction.ALL);
            } else {
                leave(arguments.length);
            }
            LuaInterpreter.run(lua, this, null);
            return yielded == null ? popFrom(0) : yielded;
        } catch (LuaException e) {
            lua.budget().unwind(4);
            throw e;
        } finally {
            status = yielded == null ? Status.DEAD : Status.SUSPENDED;
            yielded = null;
            resumer.status = Status.RUNNING;
            lua.current = resumer;
            lua.leaveNested();
        }
    }

    /// Suspends this coroutine when the running native function returns.
    public void suspend(@Nullable Object[] values) {
        if (nestedCalls > 0) {
            throw lua.runtimeError("attempt to yield across metamethod/C-call boundary");
        }
        yielded = values;
    }

    boolean isYielding() {
        return yielded != null;
    }

    @Nullable Object[] call(@Nullable Object function, @Nullable Object[] arguments) {
        lua.enterNested();
        nestedCalls++;
        try {
            // The callee can overwrite its parameters, but Java still holds the arguments. This
            // copy keeps them counted as memory.
            pushAll(arguments);
            int slot = top;
            LuaFrame caller = frame;
            push(function);
            pushAll(arguments);
            enter(slot, LuaInstruction.ALL);
            LuaInterpreter.run(lua, this, caller);
            @Nullable Object[] results = popFrom(slot);
            top -= arguments.length;
            return results;
        } catch (LuaException e) {
            lua.budget().unwind(4);
            throw e;
        } finally {
            nestedCalls--;
            lua.leaveNested();
        }
    }

    void push(@Nullable Object value) {
        if (top == stack.length) {
            lua.budget().count((long) SLOT_BYTES * top);
            stack = Arrays.copyOf(stack, top * 2);
        }
        stack[top++] = value;
    }

    void pushAll(@Nullable Object[] values) {
        lua.budget().step(values.length);
        for (Object value : values) {
            push(value);
        }
    }

    /// Pads the top `count` values with nils, or truncates them.
    void adjust(int count, int wanted) {
        openCount = count;
        if (wanted != LuaInstruction.ALL) {
            setTop(top - count + wanted);
        }
    }

    /// Calls the value at `slot` with the values above it. A Lua function only gets its frame. A
    /// native function runs, and keeps its frame only if it yields.
    void enter(int slot, int wantedResults) {
        LuaFunction function = resolve(slot);
        if (frame != null && frame.depth >= MAX_CALL_DEPTH) {
            throw lua.runtimeError("stack overflow");
        }
        LuaBudget budget = lua.budget();
        budget.step(2);
        budget.allocateReachable(LuaBudget.OBJECT_BYTES);
        if (function instanceof LuaClosure closure) {
            enterClosure(closure.prototype, new LuaFrame(frame, closure, slot + 1, wantedResults));
            return;
        }
        frame = new LuaFrame(frame, null, slot + 1, wantedResults);
        long nativeBytes = budget.nativeBytes;
        Object result = ((NativeFunction) function).body.call(new LuaArguments(lua, this, frame));
        budget.nativeBytes = nativeBytes;
        if (isYielding()) {
            return;
        }
        if (result instanceof Object[] results) {
            pushAll(results);
            leave(results.length);
        } else {
            push(result);
            leave(1);
        }
    }

    /// Calls the value at `slot` in place of the running function.
    void enterTail(int slot, LuaFrame replaced) {
        if (resolve(slot) instanceof NativeFunction) {
            enter(slot, LuaInstruction.ALL);
            return;
        }
        unwind(replaced, top - slot);
        enter(replaced.base - 1, replaced.wantedResults);
        Objects.requireNonNull(frame).tailCalls = replaced.tailCalls + 1;
    }

    /// Returns the top `count` values from the running function.
    void leave(int count) {
        LuaFrame finished = Objects.requireNonNull(frame);
        unwind(finished, count);
        adjust(count, finished.wantedResults);
    }

    /// Visits the values that this thread holds, and returns its own size.
    long visitValues(Consumer<@Nullable Object> visitor) {
        Arrays.fill(stack, top, stack.length, null);
        Arrays.asList(stack).forEach(visitor);
        long bytes = (long) SLOT_BYTES * stack.length;
        for (LuaFrame active = frame; active != null; active = active.caller) {
            Arrays.asList(active.varargs).forEach(visitor);
            bytes += LuaBudget.OBJECT_BYTES + (long) SLOT_BYTES * active.varargs.length;
        }
        return bytes;
    }

    private void unwind(LuaFrame finished, int keptValues) {
        lua.budget().step(keptValues / 8);
        System.arraycopy(stack, top - keptValues, stack, finished.base - 1, keptValues);
        top = finished.base - 1 + keptValues;
        frame = finished.caller;
    }

    private void enterClosure(LuaPrototype prototype, LuaFrame entered) {
        int parametersEnd = entered.base + prototype.parameters();
        if (prototype.isVararg() && top > parametersEnd) {
            lua.budget().count((long) SLOT_BYTES * (top - parametersEnd));
            entered.varargs = popFrom(parametersEnd);
        }
        setTop(parametersEnd);
        if (prototype.needsArgTable()) {
            LuaTable table = new LuaTable();
            for (int i = 0; i < entered.varargs.length; i++) {
                table.initItem(i + 1, entered.varargs[i]);
            }
            push(table.put("n", (double) entered.varargs.length));
            lua.budget().count(table.bytes());
        }
        lua.budget().step(prototype.slots() / 4);
        setTop(entered.base + prototype.slots());
        frame = entered;
    }

    /// Returns the function at `slot`, after inserting the `__call` handler of any other value.
    private LuaFunction resolve(int slot) {
        if (stack[slot] instanceof LuaFunction function) {
            return function;
        }
        if (!(lua.metamethod(stack[slot], "__call") instanceof LuaFunction handler)) {
            throw lua.typeError("call", stack[slot], 0);
        }
        push(null);
        System.arraycopy(stack, slot, stack, slot + 1, top - 1 - slot);
        stack[slot] = handler;
        return handler;
    }

    private void setTop(int index) {
        while (top < index) {
            push(null);
        }
        top = index;
    }

    private @Nullable Object[] popFrom(int slot) {
        @Nullable Object[] values = Arrays.copyOfRange(stack, slot, top);
        top = slot;
        return values;
    }
}
