package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.List;

/// Base class for a command group with declared verbs. A group of annotated classes uses [Subcommands].
public abstract class CommandGroup {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    /// Returns new subcommands, in the order of the help.
    protected abstract List<Subcommand> subcommands();

    /// Returns the subject of a top-level group that [CommandSubject] does not list.
    protected @Nullable CommandSubject subject() {
        return null;
    }
}
