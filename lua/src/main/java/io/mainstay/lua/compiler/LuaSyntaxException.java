package io.mainstay.lua.compiler;

/// Source that does not compile. The message is the one that the reference implementation gives.
public final class LuaSyntaxException extends RuntimeException {
    LuaSyntaxException(String message) {
        super(message, null, false, false);
    }
}
