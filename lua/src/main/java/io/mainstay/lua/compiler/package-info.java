/// Compiles Lua 5.1 source to instructions for a stack machine, in one pass and linear time. Start
/// with [LuaCompiler].
///
/// Each instruction costs a script one step, and replicas must agree on whether a script exceeds
/// its steps. The emitted code is therefore part of the log's format, although it is never stored.
@NullMarked
package io.mainstay.lua.compiler;

import org.jspecify.annotations.NullMarked;
