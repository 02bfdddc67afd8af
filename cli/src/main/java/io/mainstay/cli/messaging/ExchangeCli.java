package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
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
                create(),
                EXCHANGE.immutable(
                        "Not supported: the type and arguments of an exchange are fixed. Set its alternate exchange with 'mainstay policy create', or delete the exchange and create it again.",
                        "policy create unrouted ^events --definition alternate-exchange=rest"),
                EXCHANGE.delete(
                                "Deletes an exchange and its bindings.",
                                "exchange delete events --yes")
                        .flag("--if-unused", "ifUnused", "Only if it has no bindings.")
                        .confirming("This deletes exchange {name}."));
    }

    private static Subcommand create() {
        List<FieldOption> fields =
                List.of(
                        FieldOption.optional(
                                        "--type",
                                        "TYPE",
                                        "type",
                                        String.class,
                                        "direct, fanout, topic, headers, x-consistent-hash or x-delayed-message (default: direct).")
                                .withDefault("direct"),
                        FieldOption.negatingFlag(
                                "--transient",
                                "durable",
                                "Not durable: does not survive a node restart."),
                        FieldOption.flag(
                                "--auto-delete",
                                "autoDelete",
                                "Deletes the exchange when its last binding is removed."),
                        FieldOption.flag(
                                "--internal",
                                "internal",
                                "Accepts messages only from other exchanges."),
                        FieldOption.entries(
                                "--argument",
                                "KEY=VALUE",
                                "arguments",
                                ArgumentValueParser::parse,
                                "One argument; may be repeated."));
        return EXCHANGE.put(
                        "Declares an exchange. Does nothing if it exists with the same properties; other properties are a conflict.",
                        "exchange create events --type topic",
                        fields)
                .printing("exchange {name} declared");
    }
}
