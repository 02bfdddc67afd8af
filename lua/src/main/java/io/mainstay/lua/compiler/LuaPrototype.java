package io.mainstay.lua.compiler;

import java.util.List;

/// A compiled function. It is immutable, and may run on several threads at once.
///
/// @param chunk the source's name in error messages
/// @param needsArgTable whether the variable arguments go into the local `arg`, as in Lua 5.0
/// @param slots the number of parameters and local variables
/// @param bytes the estimated heap size, with that of nested functions
public record LuaPrototype(
        String chunk,
        List<LuaInstruction> code,
        int parameters,
        boolean isVararg,
        boolean needsArgTable,
        int slots,
        List<Capture> captures,
        long bytes) {

    /// The source of an upvalue: a slot or an upvalue of the enclosing function.
    public record Capture(boolean isSlot, int index) {}
}
