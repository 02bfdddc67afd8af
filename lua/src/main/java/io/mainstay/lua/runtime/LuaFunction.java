package io.mainstay.lua.runtime;

/// A function value.
public sealed interface LuaFunction permits LuaClosure, NativeFunction {}
