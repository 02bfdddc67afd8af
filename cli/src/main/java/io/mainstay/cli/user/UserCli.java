package io.mainstay.cli.user;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.messaging.UserLimitCli;
import io.mainstay.cli.resource.CellFormat;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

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
public final class UserCli extends CommandGroup {

    private static final Resource USER = Resource.named("user", "/users", Scope.CLUSTER, "NAME");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                list(),
                USER.show("Shows one user.", "user show orders-service --user root"),
                Subcommand.of(AddUserCommand.class),
                Subcommand.of(UpdateUserCommand.class),
                USER.delete(
                                "Removes a user with all tokens, permissions and limits. The last ADMIN can be removed only when no other user remains.",
                                "user delete ann --yes --user root")
                        .confirming(
                                "This removes user {name} and its tokens, permissions and limits.")
                        .printing("removed {name}"),
                Subcommand.of(SetUserRoleCommand.class),
                Subcommand.of(SetUserNamespacesCommand.class),
                Subcommand.of(ChangePasswordCommand.class),
                Subcommand.of(UserTokenCli.class),
                Subcommand.of(AccessKeyCli.class),
                Subcommand.of(UserLimitCli.class));
    }

    private static Subcommand list() {
        return USER.list(
                        "Lists the users with their roles, namespaces and token labels.",
                        "user list --user root",
                        "user=name",
                        "role",
                        "namespaces",
                        "tokens",
                        "created=createdMs",
                        "changed=changedMs")
                .formatting("namespaces", CellFormat.ALL_IF_EMPTY)
                .formatting("createdMs", CellFormat.INSTANT)
                .formatting("changedMs", CellFormat.INSTANT)
                .example("user list --user root -o json");
    }
}
