package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay connection`
@Command(
        name = "connection",
        description = "Manages client connections and their channels.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay connection list"})
@Subcommands({
    ListConnectionsCommand.class,
    ShowConnectionCommand.class,
    CloseConnectionCommand.class
})
public final class ConnectionCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
