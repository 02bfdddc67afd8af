package io.mainstay.cli.user;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay user token`
@Command(
        name = "token",
        description =
                "Manages API tokens for programs. A token has the permissions of its user and can be revoked individually.",
        subcommands = {AddTokenCommand.class, RemoveTokenCommand.class},
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user token add deploy ci --user root",
            "  MAINSTAY_TOKEN=... mainstay registry services"
        })
final class UserTokenCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
