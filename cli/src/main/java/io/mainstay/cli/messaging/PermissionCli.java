package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.ListVerb;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay permission`
@Command(
        name = "permission",
        description = "Manages the permissions of users in virtual hosts.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay permission list --user root"})
public final class PermissionCli extends CommandGroup {

    private static final Resource PERMISSION =
            Resource.named("user", "/messaging/permissions", Scope.VHOST, "USER");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                list(),
                Subcommand.of(ShowPermissionCommand.class),
                Subcommand.of(CreatePermissionCommand.class),
                Subcommand.of(UpdatePermissionCommand.class),
                PERMISSION
                        .delete(
                                "Revokes the permissions of a user in a virtual host.",
                                "permission delete app --yes")
                        .confirming("This deletes the permissions of user %s.")
                        .printing("deleted the permissions of user %s"));
    }

    static ListVerb list() {
        return PERMISSION
                .in(Scope.ALL_VHOSTS)
                .list(
                        "Lists the permissions of all users. Requires the ADMIN role.",
                        "permission list --user root",
                        "user",
                        "virtual host=vhost",
                        "configure",
                        "write",
                        "read");
    }
}
