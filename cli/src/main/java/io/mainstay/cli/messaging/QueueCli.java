package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay queue`
@Command(
        name = "queue",
        description = "Manages queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay queue list"})
public final class QueueCli extends CommandGroup {

    private static final Resource QUEUE =
            Resource.named("queue", "/messaging/queues", Scope.VHOST, "QUEUE");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                Subcommand.of(ListQueuesCommand.class),
                Subcommand.of(ShowQueueCommand.class),
                create(),
                QUEUE.immutable(
                        "Not supported: the type and arguments of a queue are fixed. Change its limits, TTL and dead lettering with 'mainstay policy create', or delete the queue and create it again.",
                        "policy create limits ^orders --definition max-length=1000 --apply-to queues"),
                QUEUE.delete(
                                "Deletes a queue with its messages.",
                                "queue delete orders --if-empty --yes")
                        .flag("--if-empty", "ifEmpty", "Only if it has no messages.")
                        .flag("--if-unused", "ifUnused", "Only if it has no consumers.")
                        .confirming("This deletes queue {name} and its messages."),
                Subcommand.of(PurgeQueueCommand.class),
                Subcommand.of(MoveMessagesCommand.class),
                Subcommand.of(CopyQueueCommand.class));
    }

    private static Subcommand create() {
        List<FieldOption> fields =
                List.of(
                        FieldOption.negatingFlag(
                                "--transient",
                                "durable",
                                "Not durable: does not survive a node restart."),
                        FieldOption.flag(
                                "--auto-delete",
                                "autoDelete",
                                "Deletes the queue when its last consumer unsubscribes."),
                        FieldOption.entries(
                                "--argument",
                                "KEY=VALUE",
                                "arguments",
                                ArgumentValueParser::parse,
                                "One argument; may be repeated."),
                        FieldOption.optional(
                                "--type",
                                "TYPE",
                                "arguments.x-queue-type",
                                String.class,
                                "classic, quorum or stream (default: classic)."));
        return QUEUE.put(
                        "Declares a queue. Does nothing if it exists with the same properties; other properties are a conflict.",
                        "queue create orders",
                        fields)
                .printing("queue {name} declared")
                .example("queue create orders --type quorum --argument x-delivery-limit=5");
    }
}
