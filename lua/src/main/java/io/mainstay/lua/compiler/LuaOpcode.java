package io.mainstay.lua.compiler;

/// The operations of the stack machine. `a`, `b` and `constant` are fields of [LuaInstruction]. The
/// target of a jump is always `b`.
public enum LuaOpcode {
    CONSTANT,
    /// Pushes `b` of the function's variable arguments.
    VARARGS,
    CLOSURE,
    /// Drops `a` values.
    POP,
    /// Pops into slot `a` as a new variable, which earlier closures do not share.
    NEW_LOCAL,
    GET_LOCAL,
    SET_LOCAL,
    GET_UPVALUE,
    SET_UPVALUE,
    GET_GLOBAL,
    SET_GLOBAL,
    GET_FIELD,
    /// Pops into the table that is `a` values below the top.
    SET_FIELD,
    GET_INDEX,
    /// Pops into the table that is `a` values below the top, under the key just above that table.
    SET_INDEX,
    /// Replaces an object with its method and the object.
    GET_METHOD,
    NEW_TABLE,
    /// Pops a constructor's positional value, or an open list, after `a` earlier ones.
    INIT_ITEM,
    /// Pops a constructor's key and value, after `a` positional values.
    INIT_FIELD,
    ADD,
    SUBTRACT,
    MULTIPLY,
    DIVIDE,
    MODULO,
    POWER,
    NEGATE,
    NOT,
    LENGTH,
    /// Joins `a` values.
    CONCAT,
    EQUAL,
    NOT_EQUAL,
    LESS,
    LESS_EQUAL,
    GREATER,
    GREATER_EQUAL,
    JUMP,
    JUMP_IF_FALSE,
    /// Jumps if the top value is false, and otherwise drops it.
    AND,
    /// Jumps if the top value is true, and otherwise drops it.
    OR,
    /// Checks the start, limit and step of a numeric loop, in the slots from `a`.
    FOR_PREPARE,
    /// Advances a numeric loop, and jumps at its end.
    FOR_STEP,
    /// Saves the control value of a generic loop, and jumps at its end.
    FOR_NEXT,
    /// Calls with `a` arguments for `b` results.
    CALL,
    TAIL_CALL,
    /// Returns `a` values.
    RETURN
}
