package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.peer.NodeDisplayNames;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.ClusterRecovery;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.node.RestoreVerifier;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Callable;

/// `mainstay cluster recover`: turns the data directory of a stopped node into a new single-node
/// cluster.
@Command(
        name = "recover",
        description = {
            "Recovers from the permanent loss of a majority: makes this node the only member of a new cluster, which other nodes can join.",
            "The node must be stopped. Without --yes, only reports what the node has and what may be lost."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster recover --data /var/lib/mainstay          on each surviving node",
            "  mainstay cluster recover --data /var/lib/mainstay --yes    on the one with the most entries",
            "",
            "A node of the old cluster that returns later exits with an error, and can rejoin with --discard."
        })
public final class RecoverCommand implements Callable<Integer> {

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Option(names = "--yes", description = "Performs the recovery.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Changes nothing, even with --yes.")
    private boolean dryRun;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() {
        NodeConfig config = options.load();
        // Failures are reported in the command's error message, not in the log.
        LoggingSetup.configure(false, "error");
        try {
            ClusterRecovery.Survivor survivor = ClusterRecovery.inspect(config);
            print(describePlan(config, survivor));
            if (dryRun || !yes) {
                print("", "Nothing was changed. Repeat the command with --yes to recover.");
                return ExitCode.OK;
            }
            for (Map.Entry<Integer, String> other : survivor.others().entrySet()) {
                if (ClusterDirectory.isListening(other.getValue())) {
                    throw new CliException(
                            ExitCode.CONFLICT,
                            "Nothing was changed: %s is still reachable at %s. Start this node so that the two can reconnect, or stop that node first"
                                    .formatted(
                                            NodeDisplayNames.display(
                                                    survivor.names(), other.getKey()),
                                            other.getValue()));
                }
            }
            RestoreVerifier.Contents contents = ClusterRecovery.run(config);
            print(
                    "",
                    "The node is now a single-node cluster: %,d services with %,d instances, %,d queues with %,d messages, %,d users."
                            .formatted(
                                    contents.services(),
                                    contents.instances(),
                                    contents.queues(),
                                    contents.messages(),
                                    contents.users()),
                    "Start it as usual, and add nodes with 'mainstay cluster invite'.");
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    private static String[] describePlan(NodeConfig config, ClusterRecovery.Survivor survivor) {
        return new String[] {
            "%s has %,d log entries, the latest from %s. It knew %d other nodes."
                    .formatted(
                            config.dataDir(),
                            survivor.entries(),
                            survivor.lastEntryTime(),
                            survivor.others().size()),
            "",
            "Possible data loss:",
            "- the latest changes that were not yet replicated to this node; if several nodes survived, recover the one with the most entries",
            survivor.hasDataReplicas()
                    ? "- the data of queues, topics and transactions that have no replica on this node"
                    : "- all messages, topics and transactions, which are stored on other nodes. The queues will exist but be empty"
        };
    }

    private void print(String... lines) {
        CommandSpec present = spec;
        if (present != null) {
            PrintWriter out = present.commandLine().getOut();
            for (String line : lines) {
                out.println(line);
            }
            out.flush();
        }
    }
}
