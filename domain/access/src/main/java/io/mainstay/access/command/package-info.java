/// The commands that change users, as written to the raft log of `meta`. Start with
/// [AccessCommand].
@NullMarked
package io.mainstay.access.command;

import org.jspecify.annotations.NullMarked;
