package io.mainstay.cli.cluster;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay cluster`
@Command(
        name = "cluster",
        description =
                "Manages the cluster: status, membership, replicas, leader balancing and rolling upgrades.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster up --nodes 3 --data ./try    a three-node trial cluster on this machine",
            "  mainstay cluster invite --address 10.0.0.7    on a member: prints the join command for a new node",
            "  mainstay cluster status",
            "  mainstay cluster may-stop node-2 && ssh node-2 systemctl restart mainstay"
        })
@Subcommands({
    ClusterStatusCommand.class,
    InviteNodeCommand.class,
    MayStopCommand.class,
    DrainCommand.class,
    ReplaceNodeCommand.class,
    RebalanceLeadersCommand.class,
    MoveReplicasCommand.class,
    RemoveNodeCommand.class,
    FinalizeUpgradeCommand.class,
    RotateClusterCaCommand.class,
    ConfirmTimeCommand.class,
    AcceptDamageCommand.class
})
public final class ClusterCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
