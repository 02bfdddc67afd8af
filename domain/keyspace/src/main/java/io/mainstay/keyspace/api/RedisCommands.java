package io.mainstay.keyspace.api;

import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.family.DataCommands;
import io.mainstay.keyspace.rules.script.ScriptCommands;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The commands that run on a keyspace. Commands about a connection or a node belong to the head.
public final class RedisCommands {

    /// The number of databases in a namespace.
    public static final int DATABASES = 16;

    private static final CommandTable TABLE = new CommandTable();

    static {
        DataCommands.register(TABLE);
        ScriptCommands.addTo(TABLE);
    }

    private RedisCommands() {}

    /// Returns the command that `args` invoke, or null if it is unknown or has the wrong arity.
    public static @Nullable CommandSpec find(byte[][] args) {
        return TABLE.find(args);
    }

    /// Returns the error for arguments for which [#find] returns null.
    public static Reply.Failure rejection(byte[][] args) {
        return TABLE.rejection(args);
    }

    /// Returns all commands and subcommands, sorted by name.
    public static List<CommandSpec> all() {
        return TABLE.all();
    }
}
