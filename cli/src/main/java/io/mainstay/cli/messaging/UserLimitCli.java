package io.mainstay.cli.messaging;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay user limit`
@Command(
        name = "limit",
        description = "Manages the messaging limits of users: max-connections and max-channels.",
        subcommands = {
            ListUserLimitsCommand.class,
            SetLimitCommand.OfUser.class,
            ClearLimitCommand.OfUser.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user limit set orders-service max-channels 100 --user root"})
public final class UserLimitCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
