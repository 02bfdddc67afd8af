package io.mainstay.cli.user;

import io.mainstay.cli.Subcommands;
import io.mainstay.cli.messaging.UserLimitCli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay user`
@Command(
        name = "user",
        description = "Manages users, roles and API tokens.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user create root                     the first user of a node on loopback",
            "  mainstay user init --data /var/lib/mainstay   the first user of a stopped node",
            "  mainstay user list --user root"
        })
@Subcommands({
    ListUsersCommand.class,
    ShowUserCommand.class,
    AddUserCommand.class,
    UpdateUserCommand.class,
    RemoveUserCommand.class,
    SetUserRoleCommand.class,
    SetUserNamespacesCommand.class,
    ChangePasswordCommand.class,
    UserTokenCli.class,
    AccessKeyCli.class,
    UserLimitCli.class
})
public final class UserCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
