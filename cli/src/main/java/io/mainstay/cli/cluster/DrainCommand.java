package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// `mainstay cluster drain`
@Command(
        name = "drain",
        description = {
            "Transfers a node's raft leaderships to other nodes and waits until that is done, so that it can be stopped without a failover. The node stays drained until it restarts.",
            "Data without a replica on another node, such as unreplicated queues, stays on the node."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster drain node-2 && ssh node-2 systemctl restart mainstay",
            "  mainstay cluster drain node-2 --undo"
        })
final class DrainCommand extends AdminCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_INTERVAL_MS = 500;

    @Parameters(paramLabel = "NODE", description = "Name or id of the node.")
    private String node = "";

    @Option(names = "--undo", description = "Lets the node become leader again without a restart.")
    private boolean undo;

    @Option(names = "--dry-run", description = "Shows the plan and changes nothing.")
    private boolean dryRun;

    @Override
    protected int run(AdminClient client) {
        String path = "/cluster/nodes/" + AdminClient.encodeSegment(node) + "/drained";
        if (dryRun) {
            Object cluster = client.get("/cluster");
            show(cluster, () -> plan(cluster));
            return ExitCode.OK;
        }
        if (undo) {
            Object undone = client.delete(path);
            printResult(
                    undone,
                    "node " + NodeDisplayName.of(undone, node) + " can become leader again");
            return ExitCode.OK;
        }
        Object response = client.put(path, null);
        Object nodeId = CliJson.member(response, "node");
        long previous = -1;
        for (long waitedMs = 0, remaining;
                (remaining = countLedGroups(client, nodeId)) > 0;
                waitedMs += POLL_INTERVAL_MS) {
            if (remaining != previous && !isJsonOutput() && !isQuiet()) {
                out().println(
                                "The node still leads "
                                        + QuantityFormatter.plural(remaining, "raft group")
                                        + ".");
                out().flush();
            }
            previous = remaining;
            if (waitedMs >= TIMEOUT.toMillis()) {
                throw new CliException(
                        ExitCode.TIMEOUT,
                        "drain timed out: the node still leads "
                                + QuantityFormatter.plural(
                                        countLedGroups(client, nodeId), "raft group")
                                + "; leadership is not transferred while a node is down or has just rejoined");
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return ExitCode.FAILED;
            }
        }
        printResult(
                response,
                "node "
                        + NodeDisplayName.of(response, node)
                        + " is drained: it leads no raft group that has other voters");
        return ExitCode.OK;
    }

    /// Describes the effect of the drain on each raft group that the node leads.
    private TextTable plan(@Nullable Object cluster) {
        Object nodeId =
                CliJson.list(cluster, "nodes").stream()
                        .filter(
                                each ->
                                        node.equals(CliJson.member(each, "name"))
                                                || node.equals("" + CliJson.member(each, "node")))
                        .map(each -> CliJson.member(each, "node"))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new CliException(
                                                ExitCode.NOT_FOUND,
                                                "node not found: " + TextTable.text(node)));
        TextTable table = new TextTable("raft group", "action");
        for (Object group : CliJson.list(cluster, "groups")) {
            if (nodeId.equals(CliJson.member(group, "leader"))) {
                table.row(
                        CliJson.member(group, "name"),
                        CliJson.list(group, "voters").size() > 1
                                ? "transfer leadership"
                                : "none: no other replica");
            }
        }
        return table;
    }

    /// Counts the raft groups that the node leads and that have other voters.
    private static long countLedGroups(AdminClient client, @Nullable Object nodeId) {
        return CliJson.list(client.get("/cluster"), "groups").stream()
                .filter(
                        group ->
                                String.valueOf(CliJson.member(group, "leader")).equals("" + nodeId))
                .filter(group -> List.copyOf(CliJson.list(group, "voters")).size() > 1)
                .count();
    }
}
