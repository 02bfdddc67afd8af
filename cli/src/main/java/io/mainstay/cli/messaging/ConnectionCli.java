package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay connection`
@Command(
        name = "connection",
        description = "Manages client connections and their channels.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay connection list"})
public final class ConnectionCli extends CommandGroup {

    private static final Resource CONNECTION =
            Resource.keyed(
                    "connection {id}",
                    "/messaging/connections",
                    Scope.CLUSTER,
                    new Key("ID", "id", "Connection id, from 'mainstay connection list'."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                Subcommand.of(ListConnectionsCommand.class),
                show(),
                Subcommand.of(CloseConnectionCommand.class));
    }

    private static Subcommand show() {
        return CONNECTION
                .show(
                        "Shows the details of a connection, with its channels and consumers.",
                        "connection show node-1.ab12cd34ef56 -o json")
                .completingIdsFrom(CONNECTION.path());
    }
}
