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
            "Gives all nodes certificates of a new authority, while they work. A node that was taken out knows the key of the old one: with this it is worth nothing.",
            "All nodes must be there. Open invitations end with it. If it is interrupted, the same again goes on."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster remove node-3 && mainstay cluster replace-authority --timeout 120"
        })
final class RotateClusterCaCommand extends AdminCommand {

    @Override
    protected int run(AdminClient client) {
        Object response = client.post("/cluster/authority", Map.of());
        printResult(response, "all nodes have certificates of a new authority");
        return ExitCode.OK;
    }
}
