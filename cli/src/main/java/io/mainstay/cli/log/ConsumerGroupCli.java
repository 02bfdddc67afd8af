package io.mainstay.cli.log;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.CellFormat;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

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
public final class ConsumerGroupCli extends CommandGroup {

    private static final Resource GROUP =
            Resource.named("consumer group", "/messaging/groups", Scope.NAMESPACE, "GROUP");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                list(),
                show(),
                GROUP.delete(
                                "Deletes a consumer group with its committed offsets. Exit code 6 if it has active members.",
                                "group delete billing --yes")
                        .confirming(
                                "This deletes consumer group {name} with its committed offsets."),
                Subcommand.of(ResetGroupOffsetsCommand.class));
    }

    private static Subcommand list() {
        return GROUP.list(
                        "Lists the consumer groups with their lag, in records and in seconds.",
                        "group list",
                        "group=name",
                        "state",
                        "protocol",
                        "members",
                        "lag",
                        "lag-seconds=lagMs")
                .formatting("members", CellFormat.COUNT)
                .formatting("lag", CellFormat.COUNT)
                .formatting("lagMs", CellFormat.SECONDS);
    }

    private static Subcommand show() {
        return GROUP.show(
                        "Shows the committed offset, end offset, lag and members of a consumer group for each partition. Without a commit, the offset is the start of the partition.",
                        "group show billing --watch")
                .rowsOf("positions")
                .columns(
                        "topic",
                        "partition",
                        "offset",
                        "end",
                        "lag",
                        "lag-seconds=lagMs",
                        "committed",
                        "members")
                .formatting("lagMs", CellFormat.SECONDS)
                .withListOptions();
    }
}
