package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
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
            "Has the other nodes take over what a node leads, and returns when they have, so that its end is noticed by nobody. It leads nothing until it starts anew.",
            "What is on no other node, as queues without copies, stays."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster drain node-2 && ssh node-2 systemctl restart mainstay",
            "  mainstay cluster drain node-2 --undo"
        })
final class DrainCommand extends AdminCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_INTERVAL_MS = 500;

    @Parameters(paramLabel = "NODE", description = "Its name or number.")
    private String node = "";

    @Option(names = "--undo", description = "It may lead again, without a restart.")
    private boolean undo;

    @Option(names = "--dry-run", description = "Says what would happen, and changes nothing.")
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
            printResult(undone, "node " + NodeDisplayName.of(undone, node) + " leads again");
            return ExitCode.OK;
        }
        Object response = client.put(path, null);
        Object nodeId = CliJson.member(response, "node");
        long previous = -1;
        for (long waitedMs = 0, remaining; (remaining = countLedGroups(client, nodeId)) > 0; waitedMs += POLL_INTERVAL_MS) {
            if (remaining != previous && !isJsonOutput() && !isQuiet()) {
                out().println("It still leads " + remaining + " raft groups.");
                out().flush();
            }
            previous = remaining;
            if (waitedMs >= TIMEOUT.toMillis()) {
                throw new CliException(
                        ExitCode.TIMEOUT,
                        "it still leads "
                                + countLedGroups(client, nodeId)
                                + " raft groups: the others take none over while a node is away or has just come back");
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return ExitCode.FAILED;
            }
        }
        printResult(response, "node " + NodeDisplayName.of(response, node) + " leads nothing that others can lead");
        return ExitCode.OK;
    }

    /// What becomes of each raft group that the node leads.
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
                                                "there is no node " + TextTable.text(node)));
        TextTable table = new TextTable("raft group", "what happens");
        for (Object group : CliJson.list(cluster, "groups")) {
            if (nodeId.equals(CliJson.member(group, "leader"))) {
                table.row(
                        CliJson.member(group, "name"),
                        CliJson.list(group, "voters").size() > 1
                                ? "another node takes it over"
                                : "stays: no other node has it");
            }
        }
        return table;
    }

    /// Raft groups that it leads and that have other voters.
    private static long countLedGroups(AdminClient client, @Nullable Object nodeId) {
        return CliJson.list(client.get("/cluster"), "groups").stream()
                .filter(group -> String.valueOf(CliJson.member(group, "leader")).equals("" + nodeId))
                .filter(group -> List.copyOf(CliJson.list(group, "voters")).size() > 1)
                .count();
    }
}
