package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay vhost`
@Command(
        name = "vhost",
        description = "Manages virtual hosts.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost list"})
@Subcommands({
    ListVhostsCommand.class,
    ShowVhostCommand.class,
    CreateVhostCommand.class,
    UpdateVhostCommand.class,
    DeleteVhostCommand.class,
    VhostLimitCli.class
})
public final class VhostCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
