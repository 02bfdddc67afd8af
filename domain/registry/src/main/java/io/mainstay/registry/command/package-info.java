/// The commands that the registry writes to the raft log, and their encoding. Start with
/// [RegistryCommand].
@NullMarked
package io.mainstay.registry.command;

import org.jspecify.annotations.NullMarked;
