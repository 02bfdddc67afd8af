package io.mainstay.keyspace.api;

import io.mainstay.keyspace.rules.CommandHandler;

import java.util.Set;

/// A row of the command table.
///
/// @param name in lower case; `xgroup|create` for a subcommand
/// @param arity the number of arguments including the name; if negative, the minimum
public record CommandSpec(
        String name,
        String family,
        int arity,
        KeyPositions keys,
        Set<CommandFlag> flags,
        CommandHandler handler) {

    public boolean has(CommandFlag flag) {
        return flags.contains(flag);
    }

    /// Returns whether the command can run on a published view instead of going through the log.
    public boolean isRead() {
        return !has(CommandFlag.WRITE) && !has(CommandFlag.REPLICATED);
    }

    public boolean acceptsArgumentCount(int count) {
        return arity < 0 ? count >= -arity : count == arity;
    }
}
