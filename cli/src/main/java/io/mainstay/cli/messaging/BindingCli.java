package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay binding`
@Command(
        name = "binding",
        description = "Manages bindings between exchanges and queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay binding list"})
public final class BindingCli extends CommandGroup {

    private static final Resource BINDING =
            Resource.named("binding", "/messaging/bindings", Scope.VHOST, "BINDING");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                BINDING.list(
                        "Lists the bindings of a virtual host, except the implicit ones of the default exchange.",
                        "binding list",
                        "source",
                        "destination",
                        "to exchange=toExchange",
                        "routing key=routingKey"),
                Subcommand.of(ShowBindingCommand.class),
                Subcommand.of(CreateBindingCommand.class),
                Subcommand.of(UpdateBindingCommand.class),
                Subcommand.of(DeleteBindingCommand.class));
    }
}
