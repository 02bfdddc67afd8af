package io.mainstay.lua.runtime;

import io.mainstay.lua.compiler.LuaInstruction;

import org.jspecify.annotations.Nullable;

/// An active call. Frames are on the heap, so recursion in Lua does not use the JVM's stack.
final class LuaFrame {
    final @Nullable LuaFrame caller;

    /// `null` for a native function.
    final @Nullable LuaClosure closure;

    /// The stack index of the first argument. The function is just below it.
    final int base;

    final int wantedResults;
    final int depth;
    @Nullable Object[] varargs = LuaValues.NONE;
    int nextInstruction;

    /// The number of frames that tail calls have replaced with this one.
    int tailCalls;

    LuaFrame(@Nullable LuaFrame caller, @Nullable LuaClosure closure, int base, int wantedResults) {
        this.caller = caller;
        this.closure = closure;
        this.base = base;
        this.wantedResults = wantedResults;
        depth = caller == null ? 1 : caller.depth + 1;
    }

    /// Returns the variable that an operand of the running instruction was read from.
    LuaInstruction.@Nullable Variable variable(int operand) {
        return closure == null ? null : instruction(closure).variable(operand);
    }

    /// Returns `chunk:line`, or `null` for a native function.
    @Nullable String position() {
        return closure == null
                ? null
                : closure.prototype.chunk() + ":" + instruction(closure).line();
    }

    private LuaInstruction instruction(LuaClosure running) {
        return running.prototype.code().get(nextInstruction - 1);
    }
}
