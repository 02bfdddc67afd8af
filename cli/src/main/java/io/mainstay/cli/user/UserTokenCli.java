package io.mainstay.cli.user;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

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
final class UserTokenCli extends CommandGroup {

    private static final Resource TOKEN =
            Resource.keyed(
                    "token {label} of user {user}",
                    "/users/{}/tokens",
                    Scope.CLUSTER,
                    new Key("USER", "user", "Owner of the token."),
                    new Key("LABEL", "label", "Label that identifies the token."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                Subcommand.of(ListTokensCommand.class),
                Subcommand.of(ShowTokenCommand.class),
                Subcommand.of(AddTokenCommand.class),
                Subcommand.of(RotateTokenCommand.class),
                delete());
    }

    private static Subcommand delete() {
        return TOKEN.delete(
                        "Revokes a token. Clients that use it are rejected from then on.",
                        "user token delete deploy ci --yes --user root")
                .confirming("This removes token {label} of user {user}.")
                .printing("removed token {label} of user {user}");
    }
}
