package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import java.util.function.Supplier;

/// Puts commands below the program: all of them, or for one call only the command that is called, since reading the options
/// of all takes longer than most commands run.
public final class CommandTree {

    private final CommandLine root;
    private final @Nullable String invoked;

    /// @param invoked name of the only command that is made; null for all
    public CommandTree(CommandLine root, @Nullable String invoked) {
        this.root = root;
        this.invoked = invoked;
    }

    /// @param name the one in the annotation of `command`
    /// @param command gives the command, or a command line of it with more below
    public CommandTree add(String name, Supplier<Object> command) {
        if (invoked == null || invoked.equals(name)) {
            root.addSubcommand(name, command.get());
        }
        return this;
    }

    /// Whether there is no command of the name that was called.
    public boolean isEmpty() {
        return root.getSubcommands().isEmpty();
    }

    public CommandLine root() {
        return root;
    }
}
