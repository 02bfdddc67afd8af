package io.mainstay.keyspace.rules;

import io.mainstay.keyspace.api.Reply;

/// The implementation of a command.
@FunctionalInterface
public interface CommandHandler {

    /// Runs a command whose arity has been checked. Throwing a [CommandException] undoes its
    /// writes; returning an error keeps them.
    Reply run(Execution execution, Arguments args);
}
