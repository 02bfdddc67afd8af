package io.mainstay.lua.compiler;

import org.jspecify.annotations.Nullable;

/// One instruction. Only the compiler changes it, before it publishes the [LuaPrototype].
public final class LuaInstruction {

    /// The result count that keeps all values, as an open list for the next instruction.
    public static final int ALL = -1;

    private static final @Nullable LuaInstruction[] NO_OPERANDS = {};

    LuaOpcode opcode;
    int a;
    int b;
    int line;
    boolean takesOpenList;
    @Nullable Object constant;

    /// The instructions that produced the operands, to name variables in error messages.
    @Nullable LuaInstruction[] operands = NO_OPERANDS;

    LuaInstruction(LuaOpcode opcode, int a, int line) {
        this.opcode = opcode;
        this.a = a;
        this.line = line;
    }

    public LuaOpcode opcode() {
        return opcode;
    }

    public int a() {
        return a;
    }

    public int b() {
        return b;
    }

    public int line() {
        return line;
    }

    /// Whether all results of the previous instruction follow the counted operands.
    public boolean takesOpenList() {
        return takesOpenList;
    }

    public @Nullable Object constant() {
        return constant;
    }

    /// A variable as error messages name it: `local 'x'`.
    public record Variable(String kind, String name) {}

    /// Returns the variable that an operand was read from, if there is one.
    public @Nullable Variable variable(int operand) {
        LuaInstruction source =
                operand >= 0 && operand < operands.length ? operands[operand] : null;
        if (source == null) {
            return null;
        }
        String kind =
                switch (source.opcode) {
                    case GET_LOCAL -> "local";
                    case GET_UPVALUE -> "upvalue";
                    case GET_GLOBAL -> "global";
                    case GET_FIELD, GET_INDEX -> "field";
                    case GET_METHOD -> "method";
                    default -> null;
                };
        return kind == null
                ? null
                : new Variable(kind, source.constant instanceof String name ? name : "?");
    }

    LuaInstruction with(@Nullable Object value) {
        constant = value;
        return this;
    }

    LuaInstruction reading(@Nullable LuaInstruction... sources) {
        operands = sources;
        return this;
    }
}
