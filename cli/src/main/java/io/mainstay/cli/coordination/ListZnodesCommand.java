package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;

/// `mainstay znode list`
@Command(
        name = "list",
        description = "Lists the children of a znode.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay znode list", "  mainstay znode list /services -o json"})
final class ListZnodesCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            description = "Path of the znode (default: /).")
    private String path = "/";

    @Override
    protected int run(AdminClient client) {
        List<@Nullable Object> items = new ArrayList<>();
        znodes.forEachChild(client, path, (child, item) -> items.add(item));
        show(items, () -> table(items));
        return ExitCode.OK;
    }

    private static TextTable table(List<@Nullable Object> items) {
        TextTable table = new TextTable("path", "bytes", "children", "version", "ephemeral owner");
        for (Object item : items) {
            table.row(
                    CliJson.member(item, "path"),
                    CliJson.member(item, "bytes"),
                    CliJson.member(item, "children"),
                    CliJson.member(item, "version"),
                    CliJson.member(item, "session"));
        }
        return table;
    }
}
