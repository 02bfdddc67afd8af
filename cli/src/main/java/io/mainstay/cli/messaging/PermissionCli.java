package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.ListVerb;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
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
            Resource.keyed(
                    "permissions of user {user} in virtual host {vhost}",
                    "/messaging/permissions",
                    Scope.VHOST,
                    new Key("USER", "user", "Name of the user."));

    private static final List<FieldOption> FIELDS =
            List.of(
                    FieldOption.optional(
                                    "--configure",
                                    "PATTERN",
                                    "configure",
                                    String.class,
                                    "Resources that the user may declare and delete.")
                            .withDefault(""),
                    FieldOption.optional(
                                    "--write",
                                    "PATTERN",
                                    "write",
                                    String.class,
                                    "Resources that the user may publish to.")
                            .withDefault(""),
                    FieldOption.optional(
                                    "--read",
                                    "PATTERN",
                                    "read",
                                    String.class,
                                    "Resources that the user may consume from.")
                            .withDefault(""));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                list(),
                Subcommand.of(ShowPermissionCommand.class),
                create(),
                update(),
                PERMISSION
                        .delete(
                                "Revokes the permissions of a user in a virtual host.",
                                "permission delete app --yes")
                        .confirming("This deletes the permissions of user {user}.")
                        .printing("deleted the permissions of user {user}"));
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

    private static Subcommand create() {
        return PERMISSION
                .put(
                        "Sets the permissions of a user in a virtual host, and replaces existing ones. Patterns are regular expressions for resource names; an omitted pattern allows nothing.",
                        "permission create app --configure ^app --write .* --read .*",
                        FIELDS)
                .printing("permissions of user {user} set");
    }

    private static Subcommand update() {
        return PERMISSION
                .update(
                        "Changes the permissions of a user in a virtual host. Omitted patterns are kept. Exit code 5 if the user has none there.",
                        "permission update app --read ^orders",
                        FIELDS)
                .sendingDeclaredFields()
                .printing("permissions of user {user} updated");
    }
}
