package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay user limit`
@Command(
        name = "limit",
        description = "Manages the messaging limits of users: max-connections and max-channels.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user limit set orders-service max-channels 100 --user root"})
@Subcommands({
    ListUserLimitsCommand.class,
    ShowLimitCommand.OfUser.class,
    CreateLimitCommands.OfUser.class,
    UpdateLimitCommands.OfUser.class,
    SetLimitCommand.OfUser.class,
    ClearLimitCommand.OfUser.class
})
public final class UserLimitCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
