package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay document namespaces`
@Command(
        name = "namespaces",
        description = "Lists the namespaces that have documents, with their titles from Nacos.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document namespaces"})
final class DocumentNamespacesCommand extends AdminCommand {
    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/document-namespaces");
        TextTable table = new TextTable("namespace", "title", "documents");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "namespace"),
                    CliJson.member(item, "title"),
                    CliJson.member(item, "documents"));
        }
        show(response, () -> table);
        return ExitCode.OK;
    }
}
