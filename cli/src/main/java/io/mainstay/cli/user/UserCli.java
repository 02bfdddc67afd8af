package io.mainstay.cli.user;

import io.mainstay.cli.messaging.UserLimitCli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay user`
@Command(
        name = "user",
        description = "Manages users, roles and API tokens.",
        subcommands = {
            AddUserCommand.class,
            ListUsersCommand.class,
            ShowUserCommand.class,
            SetUserRoleCommand.class,
            SetUserNamespacesCommand.class,
            ChangePasswordCommand.class,
            RemoveUserCommand.class,
            UserTokenCli.class,
            UserLimitCli.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user add root                        the first user of a node on loopback",
            "  mainstay user init --data /var/lib/mainstay   the first user of a stopped node",
            "  mainstay user list --user root"
        })
public final class UserCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
