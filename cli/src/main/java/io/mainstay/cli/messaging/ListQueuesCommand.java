package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `mainstay queue list`
@Command(
        name = "list",
        description =
                "Lists the queues of a virtual host with their ready and unacked messages, size and consumers.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay queue list",
            "  mainstay queue list --sort ready",
            "  mainstay queue list --vhost orders -o json"
        })
final class ListQueuesCommand extends MessagingAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Option(
            names = "--find",
            paramLabel = "TEXT",
            description = "Only queues whose name contains this text.")
    private String find = "";

    @Option(
            names = "--sort",
            paramLabel = "FIELD",
            description =
                    "Sort field: name, type, ready, unacked, bytes, consumers, publishRate, deliverRate or ackRate (default: name).")
    private String sort = "";

    @Override
    protected int run(AdminClient client) {
        // Numeric fields sort in descending order.
        String order =
                sort.isEmpty() ? "" : "&sort=" + sort + "&reverse=" + !sort.matches("name|type");
        String nameFilter = find.isEmpty() ? "" : "&name=" + AdminClient.encodeSegment(find);
        Object response = client.get(path("queues") + nameFilter + order);
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "queue",
                        "type",
                        "state",
                        "ready",
                        "unacked",
                        "bytes",
                        "consumers",
                        "policy");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "name"),
                    CliJson.member(item, "type"),
                    CliJson.member(item, "state"),
                    CliJson.member(item, "ready"),
                    CliJson.member(item, "unacked"),
                    CliJson.member(item, "bytes"),
                    CliJson.member(item, "consumers"),
                    CliJson.member(item, "policy"));
        }
        return table;
    }
}
