package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay filter list`
@Command(
        name = "list",
        description = "Lists the Bloom filters with the number of keys added to each.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay filter list"})
final class ListBloomFiltersCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/coordination/filters");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("filter", "keys added");
        for (Object item : CliJson.list(response, "items")) {
            table.row(CliJson.member(item, "name"), CliJson.member(item, "added"));
        }
        return table;
    }
}
