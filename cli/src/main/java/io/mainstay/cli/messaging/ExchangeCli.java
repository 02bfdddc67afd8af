package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay exchange`
@Command(
        name = "exchange",
        description = "Manages exchanges, which route messages to queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay exchange list"})
public final class ExchangeCli extends CommandGroup {

    private static final Resource EXCHANGE =
            Resource.named("exchange", "/messaging/exchanges", Scope.VHOST, "EXCHANGE");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                EXCHANGE.list(
                        "Lists the exchanges of a virtual host.",
                        "exchange list",
                        "exchange=name",
                        "type",
                        "durable",
                        "internal",
                        "alternate"),
                EXCHANGE.show("Shows the details of an exchange.", "exchange show events"),
                Subcommand.of(CreateExchangeCommand.class),
                Subcommand.of(UpdateExchangeCommand.class),
                EXCHANGE.delete(
                                "Deletes an exchange and its bindings.",
                                "exchange delete events --yes")
                        .flag("--if-unused", "ifUnused", "Only if it has no bindings.")
                        .confirming("This deletes exchange %s."));
    }
}
