package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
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
                Subcommand.of(CreateQueueCommand.class),
                Subcommand.of(UpdateQueueCommand.class),
                QUEUE.delete(
                                "Deletes a queue with its messages.",
                                "queue delete orders --if-empty --yes")
                        .flag("--if-empty", "ifEmpty", "Only if it has no messages.")
                        .flag("--if-unused", "ifUnused", "Only if it has no consumers.")
                        .confirming("This deletes queue %s and its messages."),
                Subcommand.of(PurgeQueueCommand.class),
                Subcommand.of(MoveMessagesCommand.class));
    }
}
