package io.mainstay.cli.gateway;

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

/// `mainstay route list`
@Command(
        name = "list",
        description =
                "Lists the routes in match order, with request counts, errors and latency on this node since it started.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay route list", "  mainstay route list --watch"})
final class ListRoutesCommand extends AdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/gateway/routes");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "route",
                        "uri",
                        "predicates",
                        "requests",
                        "4xx",
                        "5xx",
                        "median ms",
                        "p99 ms");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "id"),
                    CliJson.member(item, "uri"),
                    CliJson.member(item, "predicates"),
                    CliJson.member(item, "requests"),
                    CliJson.member(item, "clientErrors"),
                    CliJson.member(item, "serverErrors"),
                    CliJson.member(item, "medianMs"),
                    CliJson.member(item, "p99Ms"));
        }
        return table;
    }
}
