package io.mainstay.cli.rocketmq;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay rocketmq`
@Command(
        name = "rocketmq",
        description = "Inspects RocketMQ consumers and messages, and resends dead letters.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq groups", "  mainstay rocketmq dead-letters billing"})
@Subcommands({
    ListRocketMqGroupsCommand.class,
    ShowProgressCommand.class,
    ListRocketMqTopicsCommand.class,
    ListRetriesCommand.class,
    ListDeadLettersCommand.class,
    ResendDeadLettersCommand.class,
    DiscardDeadLettersCommand.class,
    ListPendingMessagesCommand.class,
    ResolvePendingMessageCommand.class,
    FindMessagesCommand.class,
    TraceMessageCommand.class,
    ImportMetadataCommand.class
})
public final class RocketMqCli {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
