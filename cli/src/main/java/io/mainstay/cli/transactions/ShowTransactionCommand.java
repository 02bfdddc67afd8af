package io.mainstay.cli.transactions;

import static io.mainstay.cli.transactions.ListTransactionsCommand.time;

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

/// `mainstay transaction show`
@Command(
        name = "show",
        description = "Shows a transaction with its branch calls and operator actions.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay transaction show order-4711"})
final class ShowTransactionCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "GID", description = "Global transaction id.")
    private String gid = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/transactions/" + AdminClient.encodeSegment(gid));
        if (!isJsonOutput() && !isQuiet()) {
            out().println(summaryLine(response));
        }
        show(response, () -> callTable(response));
        return ExitCode.OK;
    }

    private static String summaryLine(@Nullable Object response) {
        Object problem = CliJson.member(response, "problem");
        return TextTable.printableMessage(CliJson.member(response, "gid"))
                + ": "
                + CliJson.member(response, "mode")
                + ", "
                + ListTransactionsCommand.status(response)
                + ", created "
                + time(CliJson.member(response, "createdMs"))
                + ("".equals(problem) ? "" : ". " + TextTable.printableMessage(problem));
    }

    private static TextTable callTable(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "branch",
                        "call",
                        "state",
                        "tries",
                        "first",
                        "next or ended",
                        "problem",
                        "address");
        for (Object call : CliJson.list(response, "calls")) {
            Object next = CliJson.member(call, "nextMs");
            table.row(
                    CliJson.member(call, "branch"),
                    CliJson.member(call, "op"),
                    CliJson.member(call, "state"),
                    CliJson.member(call, "tries"),
                    time(CliJson.member(call, "firstMs")),
                    time(next == null ? CliJson.member(call, "endedMs") : next),
                    CliJson.member(call, "problem"),
                    CliJson.member(call, "target"));
        }
        for (Object action : CliJson.list(response, "acts")) {
            table.row(
                    null,
                    CliJson.member(action, "what"),
                    "".equals(CliJson.member(action, "user"))
                            ? null
                            : "by " + CliJson.member(action, "user"),
                    null,
                    time(CliJson.member(action, "atMs")),
                    null,
                    CliJson.member(action, "reason"),
                    null);
        }
        return table;
    }
}
