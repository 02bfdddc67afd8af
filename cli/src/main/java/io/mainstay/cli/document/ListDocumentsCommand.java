package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `mainstay document list`
@Command(
        name = "list",
        description = "Lists the documents of a namespace.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document list --group SEATA_GROUP"})
final class ListDocumentsCommand extends AdminCommand {
    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Option(names = "--group", paramLabel = "GROUP", description = "Lists only this group.")
    private String group = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/documents?group=" + AdminClient.encodeSegment(group));
        TextTable table =
                new TextTable("group", "name", "type", "bytes", "revision", "gray", "changed");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "group"),
                    CliJson.member(item, "name"),
                    CliJson.member(item, "type"),
                    CliJson.member(item, "bytes"),
                    CliJson.member(item, "revision"),
                    CliJson.member(item, "grayVersions"),
                    DocumentAdminCommand.timeOf(item));
        }
        show(response, () -> table);
        return ExitCode.OK;
    }
}
