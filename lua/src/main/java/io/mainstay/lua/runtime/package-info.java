/// Runs compiled Lua. Start with [LuaState].
///
/// A run is a pure function of its script, inputs and limits. No result depends on an identity
/// hash, the garbage collector, the size of the JVM's stack, a locale or the bits of a NaN.
///
/// | Lua | Java |
/// |---|---|
/// | nil, boolean, number | `null`, `Boolean`, `Double` |
/// | string | a `String` with one character for each byte |
/// | table, function, thread | [LuaTable], [LuaFunction], [LuaThread] |
/// | userdata | only [LuaValues#JSON_NULL] |
@NullMarked
package io.mainstay.lua.runtime;

import org.jspecify.annotations.NullMarked;
