package io.mainstay.cli.rocketmq;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.ListVerb;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay rocketmq`
@Command(
        name = "rocketmq",
        description = "Inspects RocketMQ consumers and messages, and resends dead letters.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq groups", "  mainstay rocketmq dead-letters billing"})
public final class RocketMqCli extends CommandGroup {

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                groups().named("groups"),
                Subcommand.of(ShowProgressCommand.class),
                topics(),
                Subcommand.of(ListRetriesCommand.class),
                Subcommand.of(ListDeadLettersCommand.class),
                Subcommand.of(ResendDeadLettersCommand.class),
                Subcommand.of(DiscardDeadLettersCommand.class),
                Subcommand.of(ListPendingMessagesCommand.class),
                Subcommand.of(ResolvePendingMessageCommand.class),
                Subcommand.of(FindMessagesCommand.class),
                Subcommand.of(TraceMessageCommand.class),
                Subcommand.of(ImportMetadataCommand.class));
    }

    static ListVerb groups() {
        return Resource.at("/rocketmq/groups", Scope.NAMESPACE)
                .list(
                        "Lists the consumer groups with their lag, retries and dead letters.",
                        "rocketmq groups",
                        "name",
                        "members",
                        "lag",
                        "retries",
                        "dead-letters=deadLetters",
                        "conflicts");
    }

    private static Subcommand topics() {
        return Resource.at("/rocketmq/topics", Scope.NAMESPACE)
                .list(
                        "Lists the topics with their numbers of delayed and half messages.",
                        "rocketmq topics",
                        "name",
                        "queues",
                        "delayed",
                        "half",
                        "unresolved")
                .named("topics");
    }
}
