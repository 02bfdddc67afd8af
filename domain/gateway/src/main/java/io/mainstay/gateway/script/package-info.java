/// Runs the Lua scripts of gateway filters. A script never blocks its event loop, and cannot catch
/// the failure of a lookup or a limit. Start at [io.mainstay.gateway.script.ScriptRun].
@NullMarked
package io.mainstay.gateway.script;

import org.jspecify.annotations.NullMarked;
