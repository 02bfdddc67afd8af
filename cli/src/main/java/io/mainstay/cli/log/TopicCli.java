package io.mainstay.cli.log;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay topic`
@Command(
        name = "topic",
        description = "Manages Kafka topics.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic list"})
public final class TopicCli extends CommandGroup {

    private static final Resource TOPIC =
            Resource.named("topic", "/messaging/topics", Scope.NAMESPACE, "TOPIC");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                TOPIC.list(
                        "Lists the topics with their partition count, record count and size.",
                        "topic list --watch",
                        "topic=name",
                        "partitions",
                        "records",
                        "bytes",
                        "factor=replicationFactor",
                        "unavailable=unavailablePartitions",
                        "replicas"),
                show(),
                Subcommand.of(PeekTopicCommand.class),
                Subcommand.of(ProduceRecordsCommand.class),
                Subcommand.of(ConsumeRecordsCommand.class),
                Subcommand.of(TailRecordsCommand.class),
                Subcommand.of(CreateTopicCommand.class),
                Subcommand.of(UpdateTopicCommand.class),
                Subcommand.of(CopyTopicCommand.class),
                TOPIC.delete("Deletes a topic with all its records.", "topic delete orders --yes")
                        .confirming("This deletes topic {name} with all its records."));
    }

    private static Subcommand show() {
        return TOPIC.show(
                        "Shows the partitions of a topic with their offsets, leaders and replicas. With -o json, also its configuration.",
                        "topic show orders")
                .rowsOf("partitions")
                .columns(
                        "partition",
                        "start",
                        "end",
                        "bytes",
                        "leader",
                        "replicas",
                        "in sync=inSyncReplicas");
    }
}
