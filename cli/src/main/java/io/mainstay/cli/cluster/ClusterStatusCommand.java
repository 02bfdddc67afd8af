package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// `mainstay cluster status`
@Command(
        name = "status",
        description =
                "Shows the nodes of the cluster with their state, replicas, size and load, the replicas that are moving, how many failures the cluster tolerates, and which nodes can be stopped safely. Works on any node.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cluster status", "  mainstay cluster status --groups -o json"})
final class ClusterStatusCommand extends AdminCommand {

    @Option(
            names = "--groups",
            description =
                    "Also shows the raft groups with their leader, voters, size and replica lag.")
    private boolean groups;

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/cluster");
        if (!isJsonOutput() && !isQuiet()) {
            out().println(TextTable.printableMessage(CliJson.member(response, "verdict")));
            for (String field : List.of("zones", "clocks", "moving")) {
                if (CliJson.member(response, field) instanceof String message
                        && !message.isEmpty()) {
                    out().println(TextTable.printableMessage(message));
                }
            }
            if (CliJson.member(response, "underReplicated") instanceof Number count
                    && count.intValue() > 0) {
                out().println(
                                "Under-replicated: "
                                        + QuantityFormatter.plural(count.intValue(), "raft group")
                                        + ".");
            }
            out().println();
        }
        show(response, () -> nodeTable(response));
        if (!isJsonOutput() && !isQuiet()) {
            printRoles(response);
        }
        if (!CliJson.list(response, "moves").isEmpty() && !isJsonOutput() && !isQuiet()) {
            out().println();
            moveTable(response).print(out());
        }
        if (groups && !isJsonOutput() && !isQuiet()) {
            out().println();
            groupTable(response).print(out());
        }
        return ExitCode.OK;
    }

    private void printRoles(@Nullable Object response) {
        List<?> nodes = CliJson.list(response, "nodes");
        if (nodes.stream().allMatch(node -> CliJson.member(node, "roles") == null)) {
            return;
        }
        TextTable table = new TextTable("name", "roles", "namespace");
        for (Object node : nodes) {
            table.row(
                    CliJson.member(node, "name"),
                    Objects.requireNonNullElse(CliJson.member(node, "roles"), "all"),
                    CliJson.member(node, "namespace"));
        }
        out().println();
        table.print(out());
    }

    private static TextTable nodeTable(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "node",
                        "name",
                        "state",
                        "may stop",
                        "leads",
                        "replicas",
                        "size",
                        "writes/s",
                        "free disk",
                        "lag",
                        "address",
                        "release");
        for (Object node : CliJson.list(response, "nodes")) {
            table.row(
                    CliJson.member(node, "node"),
                    CliJson.member(node, "name"),
                    state(node),
                    Boolean.TRUE.equals(CliJson.member(node, "mayStop")) ? "yes" : "no",
                    CliJson.member(node, "leads"),
                    CliJson.member(node, "queueVotes"),
                    size(node, "bytes"),
                    size(node, "writeBytesPerSecond"),
                    size(node, "freeBytes"),
                    CliJson.member(node, "behind"),
                    CliJson.member(node, "address"),
                    CliJson.member(node, "release"));
        }
        return table;
    }

    private static Object state(@Nullable Object node) {
        String reported = TextTable.text(CliJson.member(node, "state"));
        String state =
                (reported.equals("away") ? "down" : reported)
                        + CliJson.list(node, "impairments").stream()
                                .map(each -> ", " + TextTable.text(each))
                                .collect(Collectors.joining())
                        + (Boolean.TRUE.equals(CliJson.member(node, "excluded"))
                                ? ", takes no replicas"
                                : "");
        return Boolean.TRUE.equals(CliJson.member(node, "leaving"))
                ? state + ", leaving"
                : Boolean.TRUE.equals(CliJson.member(node, "drained"))
                        ? state.replaceFirst("^\\w+", "drained")
                        : state;
    }

    private static TextTable groupTable(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "group", "leader", "voters", "factor", "in sync", "size", "entries", "lag");
        for (Object group : CliJson.list(response, "groups")) {
            table.row(
                    CliJson.member(group, "name"),
                    leader(response, group),
                    names(response, group, "voters"),
                    CliJson.member(group, "factor"),
                    inSync(group),
                    size(group, "bytes"),
                    CliJson.member(group, "endOffset"),
                    formatLag(response, CliJson.member(group, "behind")));
        }
        return table;
    }

    private static TextTable moveTable(@Nullable Object response) {
        TextTable table = new TextTable("moving group", "from", "to", "phase", "size", "copied");
        for (Object move : CliJson.list(response, "moves")) {
            table.row(
                    CliJson.member(move, "group"),
                    names(response, move, "from"),
                    names(response, move, "to"),
                    CliJson.member(move, "phase"),
                    size(move, "bytes"),
                    CliJson.member(move, "percent") + " %");
        }
        return table;
    }

    private static String leader(@Nullable Object response, @Nullable Object group) {
        return CliJson.member(group, "leader") instanceof Number node && node.intValue() >= 0
                ? NodeDisplayName.inCluster(response, node)
                : "none";
    }

    private static String inSync(@Nullable Object group) {
        return CliJson.member(group, "inSync") instanceof List<?> nodes
                ? nodes.size()
                        + (Boolean.TRUE.equals(CliJson.member(group, "underReplicated"))
                                ? ", too few"
                                : "")
                : "";
    }

    private static String names(@Nullable Object response, @Nullable Object owner, String field) {
        return CliJson.list(owner, field).stream()
                .map(node -> NodeDisplayName.inCluster(response, node))
                .collect(Collectors.joining(", "));
    }

    private static String size(@Nullable Object owner, String field) {
        return CliJson.member(owner, field) instanceof Number bytes
                ? QuantityFormatter.bytes(bytes.longValue())
                : "";
    }

    /// Formats replication lag: `n2: 17` for a node that is 17 entries behind.
    private static String formatLag(@Nullable Object response, @Nullable Object byNode) {
        return byNode instanceof Map<?, ?> nodes
                ? nodes.entrySet().stream()
                        .filter(node -> !"0".equals(String.valueOf(node.getValue())))
                        .map(
                                node ->
                                        NodeDisplayName.inCluster(response, node.getKey())
                                                + ": "
                                                + node.getValue())
                        .collect(Collectors.joining(", "))
                : "";
    }
}
