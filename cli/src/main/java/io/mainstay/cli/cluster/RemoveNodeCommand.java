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
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// `mainstay cluster remove`
@Command(
        name = "remove",
        description = {
            "Permanently removes a node from the cluster, whether it is up or down. A running node first hands its replicas to the other nodes. Its process then exits and cannot restart with the same data directory.",
            "The machine can rejoin as a new node, with a new invitation and --discard."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster remove node-3 --dry-run    shows the plan",
            "  mainstay cluster remove node-3"
        })
final class RemoveNodeCommand extends AdminCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_INTERVAL_MS = 500;

    @Parameters(paramLabel = "NODE", description = "Name or id of the node.")
    private String node = "";

    @Option(names = "--dry-run", description = "Shows the plan and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--lose-data",
            description =
                    "Proceeds even if queues, topics or transactions have no replica on another node, or no majority.")
    private boolean loseData;

    @Option(
            names = "--now",
            description = "Removes a running node without moving its replicas first.")
    private boolean now;

    @Option(names = "--no-wait", description = "Starts the removal and returns without waiting.")
    private boolean noWait;

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        String path = "/cluster/nodes/" + AdminClient.encodeSegment(node);
        Object plan = client.get(path + "/removal?evacuate=" + !now);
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
                    "nothing was changed: data may be lost, as the plan says; pass --lose-data to accept that");
        }
        confirm(
                yes,
                "Permanently remove node " + NodeDisplayName.of(plan, node) + " from the cluster?");
        Object response = client.delete(path + "?lose-data=" + loseData + "&evacuate=" + !now);
        if (noWait) {
            printResult(
                    response,
                    "the removal continues in the background: see 'mainstay cluster status'");
            return ExitCode.OK;
        }
        if (Boolean.TRUE.equals(CliJson.member(response, "pending"))) {
            new NodeDeparture("removal", node, isJsonOutput() || isQuiet() ? null : out())
                    .await(client, CliJson.member(response, "node"));
            response =
                    Map.of(
                            "node",
                            Objects.requireNonNull(CliJson.member(response, "node")),
                            "name",
                            TextTable.text(CliJson.member(response, "name")),
                            "pending",
                            false);
        } else {
            awaitVoterRemoval(client, CliJson.member(response, "node"));
        }
        printResult(
                response,
                "node " + NodeDisplayName.of(plan, node) + " was removed from the cluster");
        return ExitCode.OK;
    }

    private static TextTable stepTable(@Nullable Object plan) {
        TextTable table = new TextTable("plan");
        CliJson.list(plan, "steps").forEach(table::row);
        return table;
    }

    /// Waits until the node is not a voter of any raft group. Only then can the cluster tolerate
    /// another failure.
    private void awaitVoterRemoval(AdminClient client, @Nullable Object nodeId) {
        long previous = -1;
        for (long waitedMs = 0; waitedMs < TIMEOUT.toMillis(); waitedMs += POLL_INTERVAL_MS) {
            Object cluster = client.get("/cluster");
            List<?> groups =
                    CliJson.list(cluster, "groups").stream()
                            .filter(group -> CliJson.list(group, "voters").contains(nodeId))
                            .toList();
            long votes = groups.size();
            if (votes == 0) {
                return;
            }
            List<String> blocking = blockingNodes(cluster, groups);
            if (!blocking.isEmpty()) {
                if (!isJsonOutput() && !isQuiet()) {
                    out().printf(
                                    "%s cannot continue until these nodes are restarted or removed too: %s.%n",
                                    QuantityFormatter.plural(votes, "raft group"),
                                    String.join(", ", blocking));
                }
                return;
            }
            if (votes != previous && !isJsonOutput() && !isQuiet()) {
                out().println(
                                "The node is still a voter in "
                                        + QuantityFormatter.plural(votes, "raft group")
                                        + ": see 'mainstay cluster status --groups'.");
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
                "the node was removed, but is still a voter in some raft groups: see 'mainstay cluster status --groups'");
    }

    /// Returns the names of the voters that are down, if each of the groups lacks a quorum without them.
    private static List<String> blockingNodes(@Nullable Object cluster, List<?> groups) {
        Set<String> names = new TreeSet<>();
        for (Object group : groups) {
            List<?> voters = CliJson.list(group, "voters");
            List<?> members =
                    CliJson.list(cluster, "nodes").stream()
                            .filter(member -> voters.contains(CliJson.member(member, "node")))
                            .toList();
            List<String> down =
                    members.stream()
                            .filter(member -> "away".equals(CliJson.member(member, "state")))
                            .map(member -> TextTable.text(CliJson.member(member, "name")))
                            .toList();
            if (down.isEmpty() || members.size() - down.size() > voters.size() / 2) {
                return List.of();
            }
            names.addAll(down);
        }
        return List.copyOf(names);
    }
}
