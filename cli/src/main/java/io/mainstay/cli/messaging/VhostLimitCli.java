package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay vhost limit`
@Command(
        name = "limit",
        description = "Manages the limits of virtual hosts: max-connections and max-queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost limit set shop max-queues 100 --user root"})
@Subcommands({
    ListVhostLimitsCommand.class,
    ShowLimitCommand.OfVhost.class,
    CreateLimitCommands.OfVhost.class,
    UpdateLimitCommands.OfVhost.class,
    SetLimitCommand.OfVhost.class,
    ClearLimitCommand.OfVhost.class
})
public final class VhostLimitCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
