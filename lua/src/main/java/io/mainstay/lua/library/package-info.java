/// The libraries that Redis offers to scripts, with its error messages. None reaches a file, a
/// clock or a Java class. Start with [LuaSandbox].
@NullMarked
package io.mainstay.lua.library;

import org.jspecify.annotations.NullMarked;
