package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.List;

/// `mainstay document clients`
@Command(
        name = "clients",
        description =
                "Lists the clients that listen to a document, with the revision that each has.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document clients orders.yaml --watch"})
final class DocumentClientsCommand extends DocumentAdminCommand {
    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path() + "/clients");
        List<?> items = CliJson.list(response, "items");
        TextTable table =
                new TextTable(
                        "address",
                        "application",
                        "protocol",
                        "node",
                        "revision",
                        "gray",
                        "current");
        for (Object item : items) {
            table.row(
                    CliJson.member(item, "address"),
                    CliJson.member(item, "application"),
                    CliJson.member(item, "protocol"),
                    CliJson.member(item, "node"),
                    CliJson.member(item, "revision"),
                    CliJson.member(item, "gray"),
                    CliJson.member(item, "current"));
        }
        show(response, () -> table);
        if (CliJson.member(response, "listeners") instanceof Integer all && all > items.size()) {
            err().println(
                            "mainstay: the nodes listed "
                                    + items.size()
                                    + " of "
                                    + all
                                    + " clients, outdated ones first");
        }
        for (Object node : CliJson.list(response, "unreachableNodes")) {
            err().println(
                            "mainstay: node "
                                    + TextTable.text(node)
                                    + " is unreachable, so its clients are missing");
        }
        return ExitCode.OK;
    }
}
