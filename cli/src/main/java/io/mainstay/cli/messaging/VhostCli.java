package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay vhost`
@Command(
        name = "vhost",
        description = "Manages virtual hosts.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost list"})
public final class VhostCli extends CommandGroup {

    private static final Resource VHOST =
            Resource.named("virtual host", "/messaging/vhosts", Scope.ALL_VHOSTS, "VHOST");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                VHOST.list(
                        "Lists the virtual hosts.",
                        "vhost list",
                        "virtual host=name",
                        "description",
                        "queues",
                        "exchanges"),
                VHOST.show("Shows one virtual host.", "vhost show orders"),
                Subcommand.of(CreateVhostCommand.class),
                Subcommand.of(UpdateVhostCommand.class),
                VHOST.delete(
                                "Deletes a virtual host with everything in it.",
                                "vhost delete orders --yes")
                        .confirming(
                                "This deletes virtual host {name} with all its queues and messages."),
                Subcommand.of(VhostLimitCli.class));
    }
}
