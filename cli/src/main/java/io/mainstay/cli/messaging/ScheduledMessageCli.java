package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.CellFormat;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay jms scheduled`
@Command(
        name = "scheduled",
        description = "Manages scheduled messages.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay jms scheduled list"})
public final class ScheduledMessageCli extends CommandGroup {

    private static final Resource RESOURCE =
            Resource.keyed(
                    "scheduled message {id}",
                    "/messaging/jms/scheduled",
                    Resource.Scope.VHOST,
                    new Resource.Key("ID", "id", "The id from the list."));
    private static final FieldOption EXCHANGE =
            FieldOption.optional(
                    "--exchange",
                    "EXCHANGE",
                    "exchange",
                    String.class,
                    "An x-delayed-message exchange (default: amq.scheduler).");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                RESOURCE.list(
                                "Lists scheduled messages, earliest first.",
                                "jms scheduled list --limit 20",
                                "id",
                                "due=dueMs",
                                "exchange",
                                "destination=routingKey",
                                "message id=messageId",
                                "bytes")
                        .formatting("dueMs", CellFormat.TIME)
                        .followingCursors()
                        .query(EXCHANGE),
                RESOURCE.show(
                                "Shows a scheduled message, with the start of its payload.",
                                "jms scheduled show 1798761600000-4096")
                        .atCursor()
                        .query(EXCHANGE),
                RESOURCE.delete(
                                "Deletes a scheduled message.",
                                "jms scheduled delete 1798761600000-4096 --yes")
                        .confirming("This deletes scheduled message {id}.")
                        .query(EXCHANGE));
    }
}
