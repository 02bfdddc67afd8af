package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.CellFormat;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay mqtt retained`
@Command(
        name = "retained",
        description = "Manages retained messages.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay mqtt retained list"})
public final class RetainedMessageCli extends CommandGroup {

    private static final Resource RESOURCE =
            Resource.keyed(
                    "retained message {topic}",
                    "/messaging/mqtt/retained",
                    Resource.Scope.VHOST,
                    new Resource.Key("TOPIC", "topic", "The topic, without wildcards."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                RESOURCE.list(
                                "Lists retained messages, with the start of their payloads.",
                                "mqtt retained list --prefix plant/",
                                "topic",
                                "qos",
                                "bytes",
                                "expires=expiresMs",
                                "encoding",
                                "payload")
                        .formatting("expiresMs", CellFormat.TIME)
                        .followingCursors()
                        .query(
                                FieldOption.optional(
                                        "--prefix",
                                        "PREFIX",
                                        "prefix",
                                        String.class,
                                        "Only topics that start with this.")),
                RESOURCE.show(
                                "Shows a retained message, with the start of its payload.",
                                "mqtt retained show plant/7/state")
                        .atCursor(),
                RESOURCE.delete(
                                "Deletes the retained message of a topic.",
                                "mqtt retained delete plant/7/state --yes")
                        .confirming("This deletes the retained message of {topic}."));
    }
}
