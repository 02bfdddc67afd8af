package io.mainstay.cli.log;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay topic`
@Command(
        name = "topic",
        description = "Manages Kafka topics.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic list"})
@Subcommands({
    ListTopicsCommand.class,
    ShowTopicCommand.class,
    PeekTopicCommand.class,
    ProduceRecordsCommand.class,
    ConsumeRecordsCommand.class,
    TailRecordsCommand.class,
    CreateTopicCommand.class,
    UpdateTopicCommand.class,
    DeleteTopicCommand.class
})
public final class TopicCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
