package io.mainstay.lua.compiler;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Collects the instructions of one function, and resolves its variables.
final class PrototypeBuilder {

    private static final int MAX_LOCALS = 200;
    private static final int MAX_UPVALUES = 60;
    private static final int MAX_CHUNK_INSTRUCTIONS = 200_000;
    private static final int INSTRUCTION_BYTES = 96;

    private static final class Local {
        final String name;
        final PrototypeBuilder owner;
        final int slot;
        @Nullable Local shadowed;

        Local(String name, PrototypeBuilder owner, int slot) {
            this.name = name;
            this.owner = owner;
            this.slot = slot;
        }
    }

    /// State that the functions of a chunk share.
    private static final class Chunk {
        final Map<String, Local> visible = new HashMap<>();
        int instructions;
    }

    private final LuaLexer lexer;
    private final @Nullable PrototypeBuilder parent;
    private final Chunk chunk;
    private final int firstLine;
    private final List<LuaInstruction> code = new ArrayList<>();
    private final List<Local> locals = new ArrayList<>();
    private final List<Local> upvalues = new ArrayList<>();
    private final List<LuaPrototype.Capture> captures = new ArrayList<>();
    private int slots;

    int parameters;
    boolean isVararg;
    boolean needsArgTable;

    PrototypeBuilder(LuaLexer lexer, @Nullable PrototypeBuilder parent, int firstLine) {
        this.lexer = lexer;
        this.parent = parent;
        this.firstLine = firstLine;
        chunk = parent == null ? new Chunk() : parent.chunk;
    }

    LuaInstruction emit(LuaOpcode opcode) {
        return emit(opcode, 0);
    }

    LuaInstruction emit(LuaOpcode opcode, int a) {
        if (++chunk.instructions > MAX_CHUNK_INSTRUCTIONS) {
            throw lexer.errorAtLine(
                    "chunk has more than " + MAX_CHUNK_INSTRUCTIONS + " instructions");
        }
        code.add(new LuaInstruction(opcode, a, lexer.previousLine()));
        return code.getLast();
    }

    LuaInstruction removeLast() {
        return code.removeLast();
    }

    /// Returns the index of the next instruction.
    int here() {
        return code.size();
    }

    int localCount() {
        return locals.size();
    }

    /// Brings a variable into scope and returns its slot.
    int declare(String name) {
        checkLimit(locals.size(), MAX_LOCALS, "local variables");
        Local local = new Local(name, this, locals.size());
        local.shadowed = chunk.visible.put(name, local);
        locals.add(local);
        slots = Math.max(slots, locals.size());
        return local.slot;
    }

    /// Ends the scope of all variables but the first `count`.
    void closeScope(int count) {
        while (locals.size() > count) {
            Local local = locals.removeLast();
            chunk.visible.compute(local.name, (_, _) -> local.shadowed);
        }
    }

    LuaInstruction emitRead(String name) {
        Local local = chunk.visible.get(name);
        if (local == null) {
            return emit(LuaOpcode.GET_GLOBAL).with(name);
        }
        return local.owner == this
                ? emit(LuaOpcode.GET_LOCAL, local.slot).with(name)
                : emit(LuaOpcode.GET_UPVALUE, capture(local)).with(name);
    }

    LuaPrototype build() {
        emit(LuaOpcode.RETURN);
        closeScope(0);
        long bytes = (long) INSTRUCTION_BYTES * (code.size() + captures.size());
        for (LuaInstruction instruction : code) {
            if (instruction.constant instanceof String string) {
                bytes += string.length();
            } else if (instruction.constant instanceof LuaPrototype nested) {
                bytes += nested.bytes();
            }
        }
        return new LuaPrototype(
                lexer.chunk(),
                List.copyOf(code),
                parameters,
                isVararg,
                needsArgTable,
                slots,
                List.copyOf(captures),
                bytes);
    }

    private int capture(Local local) {
        int index = upvalues.indexOf(local);
        if (index >= 0) {
            return index;
        }
        checkLimit(upvalues.size(), MAX_UPVALUES, "upvalues");
        // An upvalue passes through every enclosing function, so it counts as an instruction.
        chunk.instructions++;
        boolean isSlot = local.owner == parent;
        captures.add(
                new LuaPrototype.Capture(
                        isSlot,
                        isSlot ? local.slot : Objects.requireNonNull(parent).capture(local)));
        upvalues.add(local);
        return upvalues.size() - 1;
    }

    private void checkLimit(int count, int max, String what) {
        if (count >= max) {
            String function = parent == null ? "main function" : "function at line " + firstLine;
            throw lexer.errorAtLine(function + " has more than " + max + " " + what);
        }
    }
}
