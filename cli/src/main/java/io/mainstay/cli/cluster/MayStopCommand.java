package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay cluster may-stop`
@Command(
        name = "may-stop",
        description =
                "Checks whether a node can be stopped now without losing quorum or availability. Exit code 0 means yes, 1 means no.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster may-stop node-2",
            "  until mainstay cluster may-stop 2 --quiet; do sleep 1; done"
        })
final class MayStopCommand extends AdminCommand {

    @Parameters(paramLabel = "NODE", description = "Name or id of the node.")
    private String node = "";

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.get("/cluster/nodes/" + AdminClient.encodeSegment(node) + "/may-stop");
        printResult(response, TextTable.printableMessage(CliJson.member(response, "sentence")));
        return Boolean.TRUE.equals(CliJson.member(response, "mayStop"))
                ? ExitCode.OK
                : ExitCode.FAILED;
    }
}
