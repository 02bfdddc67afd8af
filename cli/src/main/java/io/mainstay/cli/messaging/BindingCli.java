package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay binding`
@Command(
        name = "binding",
        description = "Manages bindings between exchanges and queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay binding list"})
@Subcommands({
    ListBindingsCommand.class,
    ShowBindingCommand.class,
    CreateBindingCommand.class,
    UpdateBindingCommand.class,
    DeleteBindingCommand.class
})
public final class BindingCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
