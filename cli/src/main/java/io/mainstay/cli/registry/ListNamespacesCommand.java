package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay registry namespaces`
@Command(
        name = "namespaces",
        description =
                "Lists the namespaces that contain services and that you are authorized to see.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry namespaces", "  mainstay registry services -n team-a"})
final class ListNamespacesCommand extends AdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/registry/namespaces");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("namespace", "services", "instances");
        for (Object namespace : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(namespace, "namespace"),
                    CliJson.member(namespace, "services"),
                    CliJson.member(namespace, "instances"));
        }
        return table;
    }
}
