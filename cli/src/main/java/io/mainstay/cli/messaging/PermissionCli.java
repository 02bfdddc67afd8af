package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay permission`
@Command(
        name = "permission",
        description = "Manages the permissions of users in virtual hosts.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay permission list --user root"})
@Subcommands({
    ListPermissionsCommand.class,
    ShowPermissionCommand.class,
    CreatePermissionCommand.class,
    UpdatePermissionCommand.class,
    DeletePermissionCommand.class
})
public final class PermissionCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
