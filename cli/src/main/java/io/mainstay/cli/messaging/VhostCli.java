package io.mainstay.cli.messaging;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay vhost`
@Command(
        name = "vhost",
        description = "Manages virtual hosts.",
        subcommands = {
            ListVhostsCommand.class,
            ShowVhostCommand.class,
            CreateVhostCommand.class,
            DeleteVhostCommand.class,
            VhostLimitCli.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost list"})
public final class VhostCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
