/// The commands that change documents, and their encoding in the raft log.
@NullMarked
package io.mainstay.configuration.command;

import org.jspecify.annotations.NullMarked;
