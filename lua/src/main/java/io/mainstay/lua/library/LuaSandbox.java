package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;

import java.util.function.Consumer;

/// The read-only globals of scripts. Thread-safe.
public final class LuaSandbox {

    private static final double STEPS_PER_SECOND = 1e8;

    private final LuaTable globals = BaseLibrary.create();
    private final LuaTable stringMetatable;

    /// @param extension adds the host's globals; any table among them must be frozen
    public LuaSandbox(Consumer<LuaTable> extension) {
        LuaTable strings = StringLibrary.create().freeze();
        stringMetatable = new LuaTable().put("__index", strings).freeze();
        globals.put("_G", globals)
                .put("string", strings)
                .put("table", TableLibrary.create().freeze())
                .put("math", MathLibrary.create().freeze())
                .put("coroutine", CoroutineLibrary.create().freeze())
                .put(
                        "os",
                        new LuaTable()
                                .define(
                                        "clock",
                                        args -> args.budget().usedSteps() / STEPS_PER_SECOND)
                                .freeze())
                .put("bit", BitLibrary.create().freeze())
                .put("struct", StructLibrary.create().freeze())
                .put("cjson", CjsonLibrary.create().freeze())
                .put("cmsgpack", MessagePackLibrary.create().freeze());
        extension.accept(globals);
        globals.setMetatable(new LuaTable().define("__index", LuaSandbox::rejectGlobal).freeze());
        globals.freeze();
    }

    /// Starts a run.
    ///
    /// @param seed for `math.random`
    public LuaState open(long maxSteps, long maxBytes, long seed) {
        LuaState lua = new LuaState(globals, stringMetatable, maxSteps, maxBytes);
        lua.attach(new MathLibrary.Generator(seed));
        return lua;
    }

    private static Object rejectGlobal(LuaArguments args) {
        throw args.lua()
                .error(
                        "Script attempted to access nonexistent global variable '"
                                + args.string(2)
                                + "'");
    }
}
