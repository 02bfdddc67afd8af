package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;

import java.util.Map;

/// `mainstay cluster replace-authority`
@Command(
        name = "replace-authority",
        description = {
            "Rotates the cluster CA and the certificates of all nodes, without downtime. A removed node knows the old CA key; this makes that key useless.",
            "All nodes must be up. Unused invitations become invalid. If it is interrupted, run it again to resume."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster remove node-3 && mainstay cluster replace-authority --timeout 120"
        })
final class RotateClusterCaCommand extends AdminCommand {

    @Override
    protected int run(AdminClient client) {
        Object response = client.post("/cluster/authority", Map.of());
        printResult(response, "all nodes have certificates from the new CA");
        return ExitCode.OK;
    }
}
