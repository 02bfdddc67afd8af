package io.mainstay.cli.log;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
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
                Subcommand.of(ListConsumerGroupsCommand.class),
                Subcommand.of(ShowConsumerGroupCommand.class),
                GROUP.delete(
                                "Deletes a consumer group with its committed offsets. Exit code 6 if it has active members.",
                                "group delete billing --yes")
                        .confirming("This deletes consumer group %s with its committed offsets."),
                Subcommand.of(ResetGroupOffsetsCommand.class));
    }
}
