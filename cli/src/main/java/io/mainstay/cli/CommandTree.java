package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import java.util.function.Supplier;

/// Registers subcommands on the root command: either all, or only the invoked one. Introspecting
/// the options of all commands takes longer than most commands run.
public final class CommandTree {

    private final CommandLine root;
    private final @Nullable String invoked;

    /// @param invoked the name of the only command to create; null for all
    public CommandTree(CommandLine root, @Nullable String invoked) {
        this.root = root;
        this.invoked = invoked;
    }

    /// @param name must match the name in the annotation of `command`
    /// @param command supplies the command, or a `CommandLine` with further subcommands
    public CommandTree add(String name, Supplier<Object> command) {
        if (invoked == null || invoked.equals(name)) {
            root.addSubcommand(name, command.get());
        }
        return this;
    }

    /// Whether no command matched the invoked name.
    public boolean isEmpty() {
        return root.getSubcommands().isEmpty();
    }

    public CommandLine root() {
        return root;
    }
}
