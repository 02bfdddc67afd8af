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

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// `mainstay cluster replace`
@Command(
        name = "replace",
        description = {
            "Has another node take the place of one that is lost, or is to go: a new machine, or one of the cluster that has no copies of queues yet. The old one keeps its copies until the new one has them all, and is taken out then.",
            "It shows how far that is. If it is interrupted the cluster goes on, and the same again shows it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster replace node-3 --dry-run    what would happen",
            "  mainstay cluster replace node-3",
            "  mainstay cluster replace node-3 --undo       it stays after all"
        })
final class ReplaceNodeCommand extends AdminCommand {

    private static final long POLL_INTERVAL_MS = 1_000;

    private static final int MAX_POLLS_NOT_LEAVING = 5;

    @Parameters(paramLabel = "NODE", description = "Its name or number.")
    private String node = "";

    @Option(names = "--dry-run", description = "Says what would happen, and changes nothing.")
    private boolean dryRun;

    @Option(names = "--undo", description = "The node stays, if it is not gone yet.")
    private boolean undo;

    @Option(
            names = "--lose-data",
            description = "Also if queues are on this node only: they go with it.")
    private boolean loseData;

    @Option(names = "--no-wait", description = "Returns at once; the cluster does the rest.")
    private boolean noWait;

    @Option(
            names = "--address",
            paramLabel = "HOST[:PORT]",
            description =
                    "Where the new machine reaches the node that is asked, if no other ever did (usual port: 7000).")
    private String address = "";

    @Option(names = "--yes", description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        String path = "/cluster/nodes/" + AdminClient.encodeSegment(node);
        if (undo) {
            if (dryRun) {
                throw new CliException(
                        ExitCode.USAGE,
                        "--undo does it at once, there is no --dry-run of it: see 'mainstay cluster"
                                + " status'");
            }
            printResult(client.delete(path + "/replaced"), "node " + TextTable.text(node) + " stays");
            return ExitCode.OK;
        }
        Object plan = client.get(path + "/replacement");
        String problem = TextTable.printableMessage(CliJson.member(plan, "objection"));
        if (!problem.isEmpty()) {
            throw new CliException(ExitCode.CONFLICT, problem);
        }
        if (dryRun) {
            show(plan, () -> stepTable(plan));
            return ExitCode.OK;
        }
        if (printsProgress()) {
            stepTable(plan).print(out());
            out().println();
            out().flush();
        }
        if (Boolean.TRUE.equals(CliJson.member(plan, "losesData")) && !loseData) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "nothing was changed: say --lose-data if what only this node has may be lost");
        }
        confirm(yes, "Have another node take the place of " + NodeDisplayName.of(plan, node) + "?");
        Object invitation =
                Boolean.TRUE.equals(CliJson.member(plan, "needsMachine"))
                        ? client.post("/cluster/invitations", Map.of("address", address))
                        : null;
        client.put(path + "/replaced?lose-data=" + loseData, null);
        printJoinCommand(invitation);
        if (!noWait) {
            awaitRemoval(client, CliJson.member(plan, "node"));
        }
        printResult(
                invitation == null ? plan : invitation,
                noWait
                        ? "the cluster does the rest: see 'mainstay cluster status'"
                        : "another node has taken the place of " + NodeDisplayName.of(plan, node));
        return ExitCode.OK;
    }

    private boolean printsProgress() {
        return !isJsonOutput() && !isQuiet();
    }

    private static TextTable stepTable(@Nullable Object plan) {
        TextTable table = new TextTable("what happens");
        CliJson.list(plan, "steps").forEach(table::row);
        return table;
    }

    private void printJoinCommand(@Nullable Object invitation) {
        if (invitation == null || !printsProgress()) {
            return;
        }
        out().println("Type this on the new machine, within an hour:");
        out().println();
        out().println(InviteNodeCommand.joinCommand(invitation));
        out().println();
        out().flush();
    }

    /// Until the node is none of the cluster.
    private void awaitRemoval(AdminClient client, @Nullable Object nodeId) {
        String previousState = "";
        int pollsNotLeaving = 0;
        while (true) {
            Object cluster = client.get("/cluster");
            Optional<?> member =
                    CliJson.list(cluster, "nodes").stream()
                            .filter(each -> Objects.equals(CliJson.member(each, "node"), nodeId))
                            .findFirst();
            if (member.isEmpty()) {
                return;
            }
            // A node that hears of changes late may not know the wish yet.
            pollsNotLeaving =
                    Boolean.FALSE.equals(CliJson.member(member.get(), "leaving")) ? pollsNotLeaving + 1 : 0;
            if (pollsNotLeaving > MAX_POLLS_NOT_LEAVING) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "node %s stays: somebody has taken that back".formatted(TextTable.text(node)));
            }
            long votes =
                    CliJson.list(cluster, "groups").stream()
                            .filter(group -> CliJson.list(group, "voters").contains(nodeId))
                            .count();
            String state =
                    votes == 0
                            ? "Nothing needs it any more."
                            : "Others have yet to take its place in " + votes + " raft groups.";
            if (printsProgress() && !state.equals(previousState)) {
                out().println(state);
                out().flush();
            }
            previousState = state;
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CliException(ExitCode.INTERRUPTED, "the cluster goes on without you");
            }
        }
    }
}
