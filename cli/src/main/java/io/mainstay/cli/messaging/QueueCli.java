package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay queue`
@Command(
        name = "queue",
        description = "Manages queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay queue list"})
@Subcommands({
    ListQueuesCommand.class,
    ShowQueueCommand.class,
    CreateQueueCommand.class,
    UpdateQueueCommand.class,
    DeleteQueueCommand.class,
    PurgeQueueCommand.class,
    MoveMessagesCommand.class
})
public final class QueueCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
