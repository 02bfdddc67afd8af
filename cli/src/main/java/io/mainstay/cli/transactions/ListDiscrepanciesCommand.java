package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.List;

/// `mainstay transaction differences`
@Command(
        name = "differences",
        description =
                "Lists discrepancies between the services' latest reports and the transaction log. Exit code 1 if there are any.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay transaction differences",
            "  mainstay transaction differences -q || echo needs attention"
        })
final class ListDiscrepanciesCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/transaction-differences");
        List<?> items = CliJson.list(response, "items");
        show(
                response,
                () -> {
                    TextTable table = new TextTable("service", "gid", "branch", "discrepancy");
                    for (Object each : items) {
                        table.row(
                                CliJson.member(each, "service"),
                                CliJson.member(each, "gid"),
                                CliJson.member(each, "branch"),
                                CliJson.member(each, "what"));
                    }
                    return table;
                });
        return items.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
