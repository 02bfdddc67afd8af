package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `mainstay namespace list`
@Command(
        name = "list",
        description = "Lists the namespaces with their quotas, and the users whose home they are.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay namespace list"})
final class ListNamespacesCommand extends AdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/namespaces");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("namespace", "users", "quotas");
        for (Object item : CliJson.list(response, "items")) {
            List<String> quotas = new ArrayList<>();
            if (CliJson.member(item, "quotas") instanceof Map<?, ?> limits) {
                limits.forEach((kind, limit) -> quotas.add(kind + "=" + limit));
            }
            table.row(CliJson.member(item, "name"), CliJson.member(item, "users"), quotas);
        }
        return table;
    }
}
