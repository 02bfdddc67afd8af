package io.mainstay.lua.runtime;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;

/// Counts the steps and the memory of a run, by formulas that give the same result on every JVM.
///
/// A step is one instruction, or other work of similar cost. Allocations add up until they pass the
/// memory limit. Then the values that the script can still reach are measured, so that garbage does
/// not count. A string counts once for each reference to it, because the JDK does not specify which
/// equal strings are the same object.
public final class LuaBudget {

    /// The size of a small object, such as the header of a string.
    public static final int OBJECT_BYTES = 48;

    private static final int COPIED_BYTES_PER_STEP = 64;
    private static final int SCANNED_BYTES_PER_STEP = 4;

    private final LuaState lua;
    private final long maxBytes;
    private final long maxSteps;
    private long usedSteps;
    private long usedBytes;
    private long retainedBytes;

    /// The allocations of native functions that have not returned, which only Java can reach.
    long nativeBytes;

    LuaBudget(LuaState lua, long maxSteps, long maxBytes) {
        this.lua = lua;
        this.maxBytes = maxBytes;
        this.maxSteps = maxSteps;
    }

    public long usedSteps() {
        return usedSteps;
    }

    public long usedBytes() {
        return usedBytes;
    }

    public void step(long steps) {
        usedSteps += steps;
        if (usedSteps > maxSteps) {
            throw new LuaLimitException("Step limit exceeded");
        }
    }

    /// Charges for a loop over bytes.
    public void scan(long bytes) {
        step(1 + bytes / SCANNED_BYTES_PER_STEP);
    }

    /// Charges for an exception that passes through Java calls, which the JVM does slowly.
    public void unwind(int calls) {
        step(100L * calls);
    }

    /// Charges for hashing or comparing a value.
    public void compare(@Nullable Object value) {
        if (value instanceof String string) {
            step(string.length() / 16);
        }
    }

    /// Charges for memory that a native function is about to allocate.
    public void allocate(long bytes) {
        allocateReachable(bytes);
        nativeBytes += bytes;
    }

    public void allocateString(long length) {
        allocate(OBJECT_BYTES + length);
    }

    /// Charges for memory that stays in use until the run ends.
    public void retain(long bytes) {
        allocateReachable(bytes);
        retainedBytes += bytes;
    }

    /// Charges for an instruction's allocation. Its operands must still be on the stack.
    void allocateReachable(long bytes) {
        if (usedBytes + bytes > maxBytes) {
            usedBytes = Math.min(usedBytes, new HeapWalk().measure() + nativeBytes + retainedBytes);
            // Without some room, every further allocation would measure again.
            if (usedBytes + bytes > maxBytes - maxBytes / 8) {
                throw new LuaLimitException("Memory limit exceeded");
            }
        }
        count(bytes);
    }

    /// Charges for memory while values are being moved. The next allocation checks the limit.
    void count(long bytes) {
        usedBytes += bytes;
        step(bytes / COPIED_BYTES_PER_STEP);
    }

    /// Adds up the reachable values, without recursion.
    private final class HeapWalk {
        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private final Deque<Object> pending = new ArrayDeque<>();
        private long bytes;

        long measure() {
            visit(lua.globals());
            visit(lua.main);
            while (!pending.isEmpty()) {
                long own = visitChildren(pending.pop());
                bytes += own;
            }
            return bytes;
        }

        private void visit(@Nullable Object value) {
            step(1);
            if (value instanceof String string) {
                bytes += OBJECT_BYTES + string.length();
            } else if (value != null
                    && !(value instanceof Double || value instanceof Boolean)
                    && seen.add(value)) {
                step(8);
                pending.push(value);
            }
        }

        /// Returns the size of the object itself.
        private long visitChildren(Object object) {
            switch (object) {
                case LuaTable table -> {
                    visit(table.metatable());
                    for (int position = 0; position < table.positions(); position++) {
                        visit(table.keyAt(position));
                        visit(table.valueAt(position));
                    }
                    return table.bytes();
                }
                case LuaClosure closure -> {
                    for (LuaClosure.Upvalue upvalue : closure.upvalues) {
                        visit(upvalue.value);
                    }
                    return closure.bytes();
                }
                case LuaThread thread -> {
                    return thread.visitValues(this::visit);
                }
                case LuaClosure.Upvalue upvalue -> visit(upvalue.value);
                case NativeFunction function ->
                        Arrays.asList(function.captured).forEach(this::visit);
                default -> {}
            }
            return 2 * OBJECT_BYTES;
        }
    }
}
