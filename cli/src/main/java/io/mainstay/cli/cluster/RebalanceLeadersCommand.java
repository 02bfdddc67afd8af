package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay cluster rebalance`
@Command(
        name = "rebalance",
        description = {
            "Measures the load of each raft group for a few seconds, then transfers leaderships to even out the load across nodes. Clients are not disrupted.",
            "The assignment lasts until the next rebalance. By default each node leads the same number of raft groups, regardless of load."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster rebalance --dry-run",
            "  mainstay cluster rebalance --seconds 30",
            "  mainstay cluster rebalance --undo"
        })
final class RebalanceLeadersCommand extends AdminCommand {

    @Option(names = "--dry-run", description = "Shows the plan and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--undo",
            description = "Restores the default: each node leads the same number of raft groups.")
    private boolean undo;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Measurement period, 1 to 60 (default 5). Above 5, also raise --timeout.")
    private int seconds;

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.post(
                        "/cluster/rebalance",
                        Map.of("seconds", seconds, "byTurns", undo, "dryRun", dryRun));
        if (undo) {
            printResult(
                    response,
                    "restored the default: each node leads the same number of raft groups");
        } else if (isJsonOutput() || CliJson.list(response, "moves").isEmpty()) {
            printResult(response, "the load is already balanced: nothing to change");
        } else {
            show(response, () -> moveTable(response));
            if (!isQuiet()) {
                out().println();
            }
            show(response, () -> nodeTable(response));
        }
        return ExitCode.OK;
    }

    private static TextTable moveTable(@Nullable Object response) {
        TextTable table = new TextTable("raft group", "leader", "new leader", "share of load");
        for (Object move : CliJson.list(response, "moves")) {
            table.row(
                    CliJson.member(move, "group"),
                    CliJson.member(move, "from"),
                    CliJson.member(move, "to"),
                    CliJson.member(move, "percent") + " %");
        }
        return table;
    }

    private static TextTable nodeTable(@Nullable Object response) {
        TextTable table = new TextTable("node", "load before", "load after");
        for (Object node : CliJson.list(response, "nodes")) {
            table.row(
                    CliJson.member(node, "name"),
                    CliJson.member(node, "percentBefore") + " %",
                    CliJson.member(node, "percentAfter") + " %");
        }
        return table;
    }
}
