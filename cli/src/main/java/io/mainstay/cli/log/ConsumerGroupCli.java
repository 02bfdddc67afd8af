package io.mainstay.cli.log;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay group`
@Command(
        name = "group",
        description = "Manages Kafka consumer groups: committed offsets and consumer lag.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay group show billing",
            "  mainstay group reset billing orders --to earliest --dry-run"
        })
@Subcommands({
    ListConsumerGroupsCommand.class,
    ShowConsumerGroupCommand.class,
    DeleteConsumerGroupCommand.class,
    ResetGroupOffsetsCommand.class
})
public final class ConsumerGroupCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
