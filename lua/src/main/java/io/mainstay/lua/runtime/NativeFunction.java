package io.mainstay.lua.runtime;

import org.jspecify.annotations.Nullable;

/// A function written in Java. It charges the [LuaBudget] for work that grows with its input.
public final class NativeFunction implements LuaFunction {

    public interface Body {
        /// Returns one value, or an `Object[]` for any other number of them.
        @Nullable Object call(LuaArguments arguments);
    }

    final Body body;
    final Object[] captured;

    /// @param captured the Lua values that the body keeps alive, for memory accounting
    public NativeFunction(Body body, Object... captured) {
        this.body = body;
        this.captured = captured;
    }
}
