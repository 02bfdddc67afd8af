package io.mainstay.cli.user;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay user token`
@Command(
        name = "token",
        description =
                "Manages API tokens for programs. A token has the permissions of its user and can be revoked individually.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user token create deploy ci --user root",
            "  MAINSTAY_TOKEN=... mainstay registry services"
        })
@Subcommands({
    ListTokensCommand.class,
    ShowTokenCommand.class,
    AddTokenCommand.class,
    RotateTokenCommand.class,
    RemoveTokenCommand.class
})
final class UserTokenCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
