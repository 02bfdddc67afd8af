package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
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

    private static final Resource BINDING = Resource.at("/messaging/bindings", Scope.VHOST);

    private static final Resource REMOVAL = Resource.at("/messaging/bindings/remove", Scope.VHOST);

    private static final List<FieldOption> FIELDS =
            List.of(
                    FieldOption.parameter(
                            "EXCHANGE", "source", String.class, "The source exchange."),
                    FieldOption.parameter(
                            "DESTINATION",
                            "destination",
                            String.class,
                            "The destination queue or exchange."),
                    FieldOption.flag(
                            "--to-exchange", "toExchange", "The destination is an exchange."),
                    FieldOption.optional(
                                    "--key",
                                    "KEY",
                                    "routingKey",
                                    String.class,
                                    "Routing key (default: empty).")
                            .withDefault(""),
                    FieldOption.entries(
                            "--argument",
                            "KEY=VALUE",
                            "arguments",
                            ArgumentValueParser::parse,
                            "One argument; may be repeated."));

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
                create(),
                update(),
                delete());
    }

    private static Subcommand create() {
        return BINDING.post(
                        "Binds a queue to an exchange. With --to-exchange, binds an exchange.",
                        "binding create events orders --key order.#",
                        FIELDS)
                .printing(
                        "bound {destination} to exchange {source} with routing key '{routingKey}'");
    }

    private static Subcommand update() {
        return BINDING.immutable(
                        "Not supported: a binding is identified by its routing key and arguments. Create the new binding, then delete the old one.",
                        "binding create events orders --key order.created")
                .example("binding delete events orders --key order.new");
    }

    private static Subcommand delete() {
        return REMOVAL.post(
                        "Removes a binding. Succeeds if it does not exist.",
                        "binding delete events orders --key order.#",
                        FIELDS)
                .printing(
                        "unbound {destination} from exchange {source} with routing key '{routingKey}'")
                .named("delete");
    }
}
