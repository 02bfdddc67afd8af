package io.mainstay.lua.runtime;

/// Ends a run that exceeded its steps or memory. A script cannot catch it.
public final class LuaLimitException extends RuntimeException {
    LuaLimitException(String message) {
        super(message, null, false, false);
    }
}
