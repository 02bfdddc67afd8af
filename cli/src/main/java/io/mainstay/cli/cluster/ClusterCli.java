package io.mainstay.cli.cluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay cluster`
@Command(
        name = "cluster",
        description = "Several nodes that are one: who they are, who joins, who may be stopped.",
        subcommands = {
            ClusterStatusCommand.class,
            InviteNodeCommand.class,
            MayStopCommand.class,
            DrainCommand.class,
            ReplaceNodeCommand.class,
            RebalanceLeadersCommand.class,
            MoveReplicasCommand.class,
            RemoveNodeCommand.class,
            FinalizeUpgradeCommand.class,
            RotateClusterCaCommand.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster up --nodes 3 --data ./try    three nodes on this machine, to try it",
            "  mainstay cluster invite --address 10.0.0.7    on a node: prints the line for the next machine",
            "  mainstay cluster status",
            "  mainstay cluster may-stop node-2 && ssh node-2 systemctl restart mainstay"
        })
public final class ClusterCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
