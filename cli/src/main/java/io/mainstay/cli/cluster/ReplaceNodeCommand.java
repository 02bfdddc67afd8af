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

import java.util.Map;

/// `mainstay cluster replace`
@Command(
        name = "replace",
        description = {
            "Replaces a failed or retiring node with a new machine, or with the other members if there are enough. The old node keeps its replicas until the new ones have caught up, and is then removed.",
            "Shows the progress. The replacement continues if this command is interrupted; run it again to follow it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster replace node-3 --dry-run    shows the plan",
            "  mainstay cluster replace node-3",
            "  mainstay cluster replace node-3 --undo       cancels the replacement"
        })
final class ReplaceNodeCommand extends AdminCommand {

    @Parameters(paramLabel = "NODE", description = "Name or id of the node.")
    private String node = "";

    @Option(names = "--dry-run", description = "Shows the plan and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--undo",
            description =
                    "Cancels the replacement, or a pending removal, if the node has not been removed yet.")
    private boolean undo;

    @Option(
            names = "--lose-data",
            description =
                    "Proceeds even if queues or partitions have no replica on another node. They are lost.")
    private boolean loseData;

    @Option(
            names = "--no-wait",
            description = "Starts the replacement and returns without waiting.")
    private boolean noWait;

    @Option(
            names = "--address",
            paramLabel = "HOST[:PORT]",
            description =
                    "Address at which the new machine reaches the --server node, if no node has joined it before (default port: 7000).")
    private String address = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        String path = "/cluster/nodes/" + AdminClient.encodeSegment(node);
        if (undo) {
            if (dryRun) {
                throw new CliException(
                        ExitCode.USAGE,
                        "--undo cannot be combined with --dry-run; see 'mainstay cluster"
                                + " status'");
            }
            printResult(
                    client.delete(path + "/replaced"),
                    "replacement cancelled: node "
                            + TextTable.text(node)
                            + " stays in the cluster");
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
                    "nothing was changed: data may be lost, as the plan says; pass --lose-data to accept that");
        }
        confirm(yes, "Replace node " + NodeDisplayName.of(plan, node) + "?");
        Object invitation =
                Boolean.TRUE.equals(CliJson.member(plan, "needsMachine"))
                        ? client.post("/cluster/invitations", Map.of("address", address))
                        : null;
        client.put(path + "/replaced?lose-data=" + loseData, null);
        printJoinCommand(invitation);
        if (!noWait) {
            new NodeDeparture("replacement", node, printsProgress() ? out() : null)
                    .await(client, CliJson.member(plan, "node"));
        }
        printResult(
                invitation == null ? plan : invitation,
                noWait
                        ? "the replacement continues in the background: see 'mainstay cluster status'"
                        : "replaced node " + NodeDisplayName.of(plan, node));
        return ExitCode.OK;
    }

    private boolean printsProgress() {
        return !isJsonOutput() && !isQuiet();
    }

    private static TextTable stepTable(@Nullable Object plan) {
        TextTable table = new TextTable("plan");
        CliJson.list(plan, "steps").forEach(table::row);
        return table;
    }

    private void printJoinCommand(@Nullable Object invitation) {
        if (invitation == null || !printsProgress()) {
            return;
        }
        out().println("Run this on the new machine within one hour:");
        out().println();
        out().println(InviteNodeCommand.joinCommand(invitation));
        out().println();
        out().flush();
    }
}
