/// The commands that run in the local process instead of calling a node: start, config, doctor,
/// version, completion. Start with [io.mainstay.server.command.StartCommand].
@NullMarked
package io.mainstay.server.command;

import org.jspecify.annotations.NullMarked;
