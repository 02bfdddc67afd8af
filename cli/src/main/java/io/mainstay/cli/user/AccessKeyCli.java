package io.mainstay.cli.user;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay user key`
@Command(
        name = "key",
        description =
                "Manages the access keys of RocketMQ clients. A key has the permissions of its user.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user key create orders orders-key --user root"})
final class AccessKeyCli extends CommandGroup {

    private static final Resource KEY =
            Resource.keyed(
                    "access key {id}",
                    "/access-keys",
                    Scope.CLUSTER,
                    new Key("KEY", "id", "The access key, which clients send as their name."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                KEY.list(
                        "Lists the access keys. Their secrets cannot be read.",
                        "user key list --user root",
                        "key=id",
                        "user"),
                KEY.show(
                        "Shows the user of an access key, and when its secret was set.",
                        "user key show orders-key --user root"),
                Subcommand.of(CreateAccessKeyCommand.class),
                Subcommand.of(UpdateAccessKeyCommand.class),
                KEY.delete(
                                "Revokes an access key. Clients that use it are rejected from then on.",
                                "user key delete orders-key --yes --user root")
                        .confirming("This removes access key {id}.")
                        .printing("removed access key {id}"));
    }
}
