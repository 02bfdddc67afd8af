package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.TimestampFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `mainstay transaction list`
@Command(
        name = "list",
        description = "Lists the latest 1000 matching transactions, newest first.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay transaction list --open --watch",
            "  mainstay transaction list --parked",
            "  mainstay transaction list --status failed --search order-47"
        })
final class ListTransactionsCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Option(names = "--open", description = "Only unfinished transactions.")
    private boolean open;

    @Option(
            names = "--stalled",
            description = "Only stalled transactions: a branch call had no result.")
    private boolean stalled;

    @Option(
            names = "--parked",
            description = "Only parked transactions, which wait for an operator.")
    private boolean parked;

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "One of prepared, submitted, aborting, succeeded, failed.")
    private String status = "";

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "One of saga, tcc, xa, at, message, workflow.")
    private String mode = "";

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "Substring of a gid, a branch address or the client's custom data.")
    private String search = "";

    @Override
    protected int run(AdminClient client) {
        String state = parked ? "parked" : stalled ? "held_up" : open ? "open" : "";
        Object response =
                client.get(
                        "/transactions?limit=1000"
                                + "&status="
                                + AdminClient.encodeSegment(status)
                                + "&mode="
                                + AdminClient.encodeSegment(mode)
                                + "&state="
                                + state
                                + "&search="
                                + AdminClient.encodeSegment(search));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("gid", "mode", "status", "branches", "created", "problem");
        for (Object each : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(each, "gid"),
                    CliJson.member(each, "mode"),
                    status(each),
                    CliJson.member(each, "branches"),
                    time(CliJson.member(each, "createdMs")),
                    CliJson.member(each, "problem"));
        }
        return table;
    }

    static String status(@Nullable Object transaction) {
        String status = String.valueOf(CliJson.member(transaction, "status"));
        if (Boolean.TRUE.equals(CliJson.member(transaction, "stopped"))) {
            return status + ", stopped";
        }
        if (Boolean.TRUE.equals(CliJson.member(transaction, "inDoubt"))) {
            return status + ", parked by a restore";
        }
        return Boolean.TRUE.equals(CliJson.member(transaction, "parked"))
                ? status + ", parked"
                : status;
    }

    /// Returns `null` if the value is not a timestamp.
    static @Nullable String time(@Nullable Object ms) {
        return ms instanceof Number number ? TimestampFormatter.format(number.longValue()) : null;
    }
}
