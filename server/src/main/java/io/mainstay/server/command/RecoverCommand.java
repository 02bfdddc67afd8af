package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.peer.NodeDisplayNames;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.node.ClusterRecovery;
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

/// `mainstay cluster recover`: on the data directory, not on a running node.
@Command(
        name = "recover",
        description = {
            "Goes on with one node where a majority of the cluster is gone for good: makes it the only node of a new cluster, which others can join.",
            "The node must be stopped. Without --yes nothing is changed: it says what the node has, and what may be lost."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster recover --data /var/lib/mainstay          on each node that is left",
            "  mainstay cluster recover --data /var/lib/mainstay --yes    on the one with most",
            "",
            "Nodes of the old cluster that come back after all end with a sentence, and can join with --discard."
        })
public final class RecoverCommand implements Callable<Integer> {

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Option(names = "--yes", description = "Does it.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Changes nothing, also with --yes.")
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
        // What goes wrong is told in a sentence.
        LoggingSetup.configure(false, "error");
        try {
            ClusterRecovery.Survivor survivor = ClusterRecovery.inspect(config);
            print(describePlan(config, survivor));
            if (dryRun || !yes) {
                print("", "Nothing was changed. The same line with --yes does it.");
                return ExitCode.OK;
            }
            for (Map.Entry<Integer, String> other : survivor.others().entrySet()) {
                if (ClusterDirectory.isListening(other.getValue())) {
                    throw new CliException(
                            ExitCode.CONFLICT,
                            "nothing was changed: %s answers at %s, so it is not gone. Start this node, and they may find each other; or stop that one first"
                                    .formatted(
                                            NodeDisplayNames.display(survivor.names(), other.getKey()),
                                            other.getValue()));
                }
            }
            RestoreVerifier.Contents contents = ClusterRecovery.run(config);
            print(
                    "",
                    "The node is a cluster of its own: %,d services with %,d instances, %,d queues with %,d messages, %,d users."
                            .formatted(
                                    contents.services(),
                                    contents.instances(),
                                    contents.queues(),
                                    contents.messages(),
                                    contents.users()),
                    "Start it as ever, and let others in with 'mainstay cluster invite'.");
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    private static String[] describePlan(NodeConfig config, ClusterRecovery.Survivor survivor) {
        return new String[] {
            "%s has %,d entries in its logs, the last of %s. It knew %d other nodes."
                    .formatted(
                            config.dataDir(),
                            survivor.entries(),
                            survivor.lastEntryTime(),
                            survivor.others().size()),
            "",
            "What may be lost:",
            "- the last changes that the others took and this node had not heard of; of several nodes that are left recover the one with most entries",
            survivor.hasDataReplicas()
                    ? "- what queues, topics and transactions got that have no copy here"
                    : "- all messages, topics and transactions: they are on other nodes. Queues will be there, and empty"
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
