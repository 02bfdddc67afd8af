package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay filter show`
@Command(
        name = "show",
        description = "Shows one Bloom filter.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay filter show products"})
final class ShowBloomFilterCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "FILTER", description = "Name of the filter.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        Object found =
                ListItemFinder.find(
                        client.get("/coordination/filters"),
                        "Bloom filter " + name,
                        item -> name.equals(CliJson.member(item, "name")));
        show(found, () -> new TextTable("field", "value").addFlattened("", found));
        return ExitCode.OK;
    }
}
