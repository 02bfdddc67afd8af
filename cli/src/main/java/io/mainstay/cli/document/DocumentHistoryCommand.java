package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay document history`
@Command(
        name = "history",
        description = "Lists the versions of a document, newest first.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document history orders.yaml"})
final class DocumentHistoryCommand extends DocumentAdminCommand {
    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path() + "/versions");
        TextTable table =
                new TextTable(
                        "revision", "time", "change", "gray", "current", "bytes", "user", "source");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "revision"),
                    timeOf(item),
                    CliJson.member(item, "operation"),
                    CliJson.at(item, "gray.name"),
                    CliJson.member(item, "current"),
                    CliJson.member(item, "bytes"),
                    CliJson.member(item, "user"),
                    CliJson.member(item, "source"));
        }
        show(response, () -> table);
        return ExitCode.OK;
    }
}
