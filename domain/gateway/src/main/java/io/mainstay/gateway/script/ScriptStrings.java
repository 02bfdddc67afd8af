package io.mainstay.gateway.script;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaState;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/// Converts between Java's strings and Lua's, which have one character for each byte, and charges
/// for it.
final class ScriptStrings {

    private ScriptStrings() {}

    static String ofBytes(LuaState lua, byte[] bytes) {
        lua.budget().allocateString(bytes.length);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    static @Nullable String ofText(LuaState lua, @Nullable String text) {
        return text == null ? null : ofBytes(lua, text.getBytes(StandardCharsets.UTF_8));
    }

    /// @param wire a part of an HTTP message, which already has one character for each byte
    static @Nullable String ofWire(LuaState lua, @Nullable String wire) {
        if (wire != null) {
            lua.budget().allocateString(wire.length());
        }
        return wire;
    }

    static byte[] bytes(LuaArguments args, int n) {
        String value = args.string(n);
        args.budget().scan(value.length());
        return value.getBytes(StandardCharsets.ISO_8859_1);
    }

    static String text(LuaArguments args, int n) {
        return new String(bytes(args, n), StandardCharsets.UTF_8);
    }
}
