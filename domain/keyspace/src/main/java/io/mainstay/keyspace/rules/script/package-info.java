/// Lua scripts: their commands, the `redis` table and the conversion of replies. Every replica runs
/// a script itself, with the same result. Start with [ScriptCommands].
@NullMarked
package io.mainstay.keyspace.rules.script;

import org.jspecify.annotations.NullMarked;
