package io.mainstay.lua.runtime;

import org.jspecify.annotations.Nullable;

/// A Lua error, which `pcall` can catch.
public final class LuaException extends RuntimeException {
    private final transient @Nullable Object value;

    public LuaException(@Nullable Object value) {
        super(
                value instanceof String message ? message : LuaValues.typeName(value),
                null,
                false,
                false);
        this.value = value;
    }

    public @Nullable Object value() {
        return value;
    }
}
