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
import java.util.concurrent.TimeUnit;

/// `mainstay cluster remove`
@Command(
        name = "remove",
        description = {
            "Takes a node out of the cluster for good, whether it runs or not: its process ends and does not start again on its data directory.",
            "Its machine can join again as a new node: with a new invitation and --discard."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster remove node-3 --dry-run    what would happen",
            "  mainstay cluster remove node-3"
        })
final class RemoveNodeCommand extends AdminCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_INTERVAL_MS = 500;

    @Parameters(paramLabel = "NODE", description = "Its name or number.")
    private String node = "";

    @Option(names = "--dry-run", description = "Says what would happen, and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--lose-data",
            description = "Also if queues, topics or transactions are on no other node.")
    private boolean loseData;

    @Option(names = "--yes", description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        String path = "/cluster/nodes/" + AdminClient.encodeSegment(node);
        Object plan = client.get(path + "/removal");
        String problem = TextTable.printableMessage(CliJson.member(plan, "objection"));
        if (!problem.isEmpty()) {
            throw new CliException(ExitCode.CONFLICT, problem);
        }
        if (dryRun) {
            show(plan, () -> stepTable(plan));
            return ExitCode.OK;
        }
        if (!isJsonOutput() && !isQuiet()) {
            stepTable(plan).print(out());
            out().flush();
        }
        if (Boolean.TRUE.equals(CliJson.member(plan, "losesData")) && !loseData) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "nothing was changed: say --lose-data if what only this node has may be lost");
        }
        confirm(yes, "Take node " + NodeDisplayName.of(plan, node) + " out of the cluster for good?");
        Object response = client.delete(path + "?lose-data=" + loseData);
        awaitVoterRemoval(client, CliJson.member(response, "node"));
        printResult(response, "node " + NodeDisplayName.of(plan, node) + " is none of the cluster any more");
        return ExitCode.OK;
    }

    private static TextTable stepTable(@Nullable Object plan) {
        TextTable table = new TextTable("what happens");
        CliJson.list(plan, "steps").forEach(table::row);
        return table;
    }

    /// Until no raft group counts on the node's vote: from then on another one may be lost.
    private void awaitVoterRemoval(AdminClient client, @Nullable Object nodeId) {
        long previous = -1;
        for (long waitedMs = 0; waitedMs < TIMEOUT.toMillis(); waitedMs += POLL_INTERVAL_MS) {
            long votes =
                    CliJson.list(client.get("/cluster"), "groups").stream()
                            .filter(group -> CliJson.list(group, "voters").contains(nodeId))
                            .count();
            if (votes == 0) {
                return;
            }
            if (votes != previous && !isJsonOutput() && !isQuiet()) {
                out().println("It still has a vote in " + votes + " raft groups.");
                out().flush();
            }
            previous = votes;
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        throw new CliException(
                ExitCode.TIMEOUT,
                "the node is out, and still has votes that the others could not take from it: see 'mainstay cluster status --groups'");
    }
}
