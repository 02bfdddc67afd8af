package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// `mainstay cluster move-replicas`
@Command(
        name = "move-replicas",
        description = {
            "Moves all replicas of queues, topics and transactions off a node, which stays in the cluster and gets none until --undo. Each replica is kept until its successor has caught up. For clusters of more than three nodes.",
            "Without a node, evens out the placement, which is needed only if cluster.auto-balance is false. Shows the progress. The move continues if this command is interrupted."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster move-replicas --dry-run           shows whether replicas would move",
            "  mainstay cluster move-replicas",
            "  mainstay cluster move-replicas node-1 --to node-4",
            "  mainstay cluster move-replicas node-1 --undo       lets node-1 host replicas again"
        })
final class MoveReplicasCommand extends AdminCommand {

    private static final long POLL_INTERVAL_MS = 1_000;

    private static final int MAX_POLLS_WITHOUT_MOVE = 5;

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "Name or id of the source node.")
    private String node = "";

    @Option(
            names = "--to",
            paramLabel = "NODE",
            description = "Name or id of the preferred target node.")
    private String to = "";

    @Option(names = "--dry-run", description = "Shows the plan and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--undo",
            description = "Cancels the move, and lets the node host replicas again.")
    private boolean undo;

    @Option(
            names = "--no-wait",
            description = "Starts the move for one node and returns without waiting.")
    private boolean noWait;

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        if (undo) {
            if (dryRun) {
                throw new CliException(
                        ExitCode.USAGE,
                        "--undo cannot be combined with --dry-run; see 'mainstay cluster"
                                + " status'");
            }
            if (node.isEmpty()) {
                throw new CliException(
                        ExitCode.USAGE, "--undo requires the source node: NODE --undo");
            }
            printResult(
                    client.put(
                            "/cluster/nodes/" + AdminClient.encodeSegment(node) + "/copies", null),
                    "move cancelled: node " + TextTable.text(node) + " keeps its replicas");
            return ExitCode.OK;
        }
        Object plan =
                client.get(
                        "/cluster/copies?from="
                                + AdminClient.encodeSegment(node)
                                + "&to="
                                + AdminClient.encodeSegment(to));
        String problem = TextTable.printableMessage(CliJson.member(plan, "objection"));
        if (!problem.isEmpty()) {
            throw new CliException(ExitCode.CONFLICT, problem);
        }
        List<?> moves = CliJson.list(plan, "moves");
        if (dryRun || moves.isEmpty()) {
            show(plan, () -> nodeTable(plan));
            if (printsProgress()) {
                out().println();
                if (moves.isEmpty()) {
                    out().println("Replica placement is balanced: nothing to move.");
                } else {
                    stepTable(moves).print(out());
                }
                out().flush();
            }
            return ExitCode.OK;
        }
        if (printsProgress()) {
            stepTable(moves).print(out());
            out().println();
            out().flush();
        }
        confirm(yes, "Move these replicas?");
        for (Object move : moves) {
            client.post("/cluster/copies", moveRequest(move));
            if (noWait) {
                break;
            }
            awaitMove(client, move);
        }
        printResult(
                plan,
                noWait
                        ? "the move continues in the background: see 'mainstay cluster status'"
                        : "replica move complete");
        return ExitCode.OK;
    }

    private static Map<String, Object> moveRequest(@Nullable Object move) {
        Map<String, Object> request = new LinkedHashMap<>();
        for (String end : List.of("from", "to")) {
            if (!isAnyNode(move, end)) {
                request.put(end, String.valueOf(CliJson.member(move, end)));
            }
        }
        return request;
    }

    /// Whether the cluster chooses the nodes at this end of the move.
    private static boolean isAnyNode(@Nullable Object move, String end) {
        return Integer.valueOf(0).equals(CliJson.member(move, end));
    }

    private boolean printsProgress() {
        return !isJsonOutput() && !isQuiet();
    }

    private static TextTable nodeTable(@Nullable Object plan) {
        TextTable table = new TextTable("node", "replicas", "free disk", "journal", "busy");
        for (Object each : CliJson.list(plan, "nodes")) {
            table.row(
                    CliJson.member(each, "name"),
                    Boolean.TRUE.equals(CliJson.member(each, "copies")) ? "yes" : "no",
                    mib(CliJson.member(each, "freeBytes")),
                    mib(CliJson.member(each, "journalBytes")),
                    CliJson.member(each, "busyPercent") + " %");
        }
        return table;
    }

    private static String mib(@Nullable Object bytes) {
        return bytes instanceof Number nodeId && nodeId.longValue() >= 0
                ? (nodeId.longValue() >> 20) + " MiB"
                : "";
    }

    private static TextTable stepTable(List<?> moves) {
        TextTable table = new TextTable("plan");
        for (Object move : moves) {
            table.row(
                    "Move the replicas from %s to %s: %s."
                            .formatted(
                                    CliJson.member(move, "fromName"),
                                    CliJson.member(move, "toName"),
                                    CliJson.member(move, "why")));
            CliJson.list(move, "steps").forEach(table::row);
        }
        return table;
    }

    /// Waits until the target node has the replicas and the source node has none, or until
    /// the cluster is balanced if there is no source.
    private void awaitMove(AdminClient client, @Nullable Object move) {
        String previousState = "";
        ClusterStatusPoller poller = new ClusterStatusPoller(client);
        int pollsWithoutMove = 0;
        while (true) {
            Object cluster = poller.poll();
            Object from = CliJson.member(move, "from");
            boolean sourceReleased = Boolean.FALSE.equals(hasReplicas(cluster, from));
            boolean targetReady =
                    isAnyNode(move, "to")
                            || Boolean.TRUE.equals(
                                    hasReplicas(cluster, CliJson.member(move, "to")));
            if (sourceReleased && targetReady
                    || (sourceReleased || isAnyNode(move, "from"))
                            && Boolean.TRUE.equals(CliJson.member(cluster, "balanced"))) {
                return;
            }
            // A lagging node may not know about the move yet.
            pollsWithoutMove =
                    cluster == null
                                    || sourceReleased
                                    || isAnyNode(move, "from")
                                    || Boolean.TRUE.equals(nodeField(cluster, from, "excluded"))
                                    || Objects.equals(CliJson.member(cluster, "movingFrom"), from)
                            ? 0
                            : pollsWithoutMove + 1;
            if (pollsWithoutMove > MAX_POLLS_WITHOUT_MOVE) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "the move was cancelled: %s keeps its replicas"
                                .formatted(TextTable.text(CliJson.member(move, "fromName"))));
            }
            String state =
                    CliJson.member(cluster, "moving") instanceof String message
                            ? TextTable.printableMessage(message)
                            : "";
            if (printsProgress() && !state.isEmpty() && !state.equals(previousState)) {
                out().println(state);
                out().flush();
                previousState = state;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CliException(
                        ExitCode.INTERRUPTED, "interrupted; the move continues in the background");
            }
        }
    }

    /// Returns whether a node hosts data replicas; null if unknown.
    private static @Nullable Object hasReplicas(@Nullable Object cluster, @Nullable Object nodeId) {
        return nodeField(cluster, nodeId, "copies");
    }

    private static @Nullable Object nodeField(
            @Nullable Object cluster, @Nullable Object nodeId, String field) {
        return CliJson.list(cluster, "nodes").stream()
                .filter(each -> Objects.equals(CliJson.member(each, "node"), nodeId))
                .findFirst()
                .map(each -> CliJson.member(each, field))
                .orElse(null);
    }
}
