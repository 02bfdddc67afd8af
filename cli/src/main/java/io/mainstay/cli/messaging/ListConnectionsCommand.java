package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `mainstay connection list`
@Command(
        name = "list",
        description = "Lists client connections on all nodes.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay connection list", "  mainstay connection list --find payment"})
final class ListConnectionsCommand extends AdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Option(
            names = "--find",
            paramLabel = "TEXT",
            description = "Only connections whose address, user or client name contains this text.")
    private String find = "";

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.get("/messaging/connections?name=" + AdminClient.encodeSegment(find));
        show(response, () -> table(response));
        printWarnings(response);
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "id",
                        "client",
                        "address",
                        "user",
                        "virtual host",
                        "state",
                        "channels",
                        "protocol");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "id"),
                    CliJson.member(item, "client"),
                    CliJson.member(item, "name"),
                    CliJson.member(item, "user"),
                    CliJson.member(item, "vhost"),
                    CliJson.member(item, "state"),
                    CliJson.member(item, "channels"),
                    CliJson.member(item, "protocol"));
        }
        return table;
    }
}
