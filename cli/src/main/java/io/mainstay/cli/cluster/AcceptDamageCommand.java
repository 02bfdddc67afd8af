package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay cluster accept-damage`
@Command(
        name = "accept-damage",
        description = {
            "Lets a raft group be copied to other nodes and backed up although some of its messages are corrupt on every reachable replica, which 'mainstay status' reports as copy-blocked. Those messages stay unreadable.",
            "It holds for each node until that node restarts."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cluster accept-damage 3 --yes"})
final class AcceptDamageCommand extends AdminCommand {
    @Parameters(paramLabel = "GROUP", description = "Number of the raft group.")
    private int group;

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(
                yes,
                "Drop the corrupt messages of raft group "
                        + group
                        + ", even if a node that is down has them?");
        printResult(
                client.post("/cluster/groups/" + group + "/accept-damage", Map.of()),
                "raft group " + group + " is copied with its corrupt messages");
        return ExitCode.OK;
    }
}
