/// The commands in a tree's raft log, and their encoding. Commands are validated when they are
/// applied. Start with [CoordinationCommand].
@NullMarked
package io.mainstay.coordination.command;

import org.jspecify.annotations.NullMarked;
