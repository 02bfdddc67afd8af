package io.mainstay.cli.log;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay group`
@Command(
        name = "group",
        description = "Manages Kafka consumer groups: committed offsets and consumer lag.",
        subcommands = {
            ListConsumerGroupsCommand.class,
            ShowConsumerGroupCommand.class,
            ResetGroupOffsetsCommand.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay group show billing",
            "  mainstay group reset billing orders --to earliest --dry-run"
        })
public final class ConsumerGroupCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
