/// The entries of the keyspace's raft log.
@NullMarked
package io.mainstay.keyspace.command;

import org.jspecify.annotations.NullMarked;
