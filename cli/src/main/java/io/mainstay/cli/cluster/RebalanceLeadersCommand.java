package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay cluster rebalance`
@Command(
        name = "rebalance",
        description = {
            "Watches for some seconds what each raft group has to do, and has other nodes lead some of them, so that each node has about the same. Clients notice nothing of it.",
            "It holds until somebody asks again. Without it each node leads as many raft groups as the next one, whatever they have to do."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster rebalance --dry-run",
            "  mainstay cluster rebalance --seconds 30",
            "  mainstay cluster rebalance --undo"
        })
final class RebalanceLeadersCommand extends AdminCommand {

    @Option(names = "--dry-run", description = "Says what would happen, and changes nothing.")
    private boolean dryRun;

    @Option(names = "--undo", description = "Each node leads as many raft groups as the next one.")
    private boolean undo;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "5",
            description =
                    "How long to watch, 1 to 60 (default 5). More than 5 need a longer --timeout, too.")
    private int seconds;

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.post(
                        "/cluster/rebalance",
                        Map.of("seconds", seconds, "byTurns", undo, "dryRun", dryRun));
        if (undo) {
            printResult(response, "each node leads as many raft groups as the next one");
        } else if (isJsonOutput() || CliJson.list(response, "moves").isEmpty()) {
            printResult(response, "each node has about the same to do: nothing changes");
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
        TextTable table = new TextTable("raft group", "led by", "will be led by", "of all there is to do");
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
        TextTable table = new TextTable("node", "has to do", "will have");
        for (Object node : CliJson.list(response, "nodes")) {
            table.row(
                    CliJson.member(node, "name"),
                    CliJson.member(node, "percentBefore") + " %",
                    CliJson.member(node, "percentAfter") + " %");
        }
        return table;
    }
}
