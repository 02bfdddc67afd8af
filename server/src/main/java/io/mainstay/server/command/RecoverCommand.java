package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.peer.NodeDisplayNames;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ClusterRecovery;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.node.RecoveryPlan;
import io.mainstay.server.node.RecoveryPlan.Survivor;
import io.mainstay.server.node.RestoreVerifier;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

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
            "  mainstay cluster recover --data /srv/new --from /mnt/node-1 --from /mnt/node-4 --yes",
            "",
            "A node of the old cluster that returns later exits with an error, and can rejoin with --discard."
        })
public final class RecoverCommand implements Callable<Integer> {

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Option(names = "--yes", description = "Performs the recovery.")
    private boolean yes;

    @Option(
            names = "--from",
            paramLabel = "DIR",
            description =
                    "Data directory of a surviving node, or a copy of it; repeatable. Takes each raft group from the one that has the most of it. --data must then be empty.")
    private List<Path> from = new ArrayList<>();

    @Option(
            names = "--lose-data",
            description = "Recovers even if some data groups have no surviving replica.")
    private boolean loseData;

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
            RecoveryPlan plan =
                    ClusterRecovery.inspect(
                            config, from.isEmpty() ? List.of(config.dataDir()) : from);
            printPlan(plan);
            List<String> missingSlots =
                    ClusterRecovery.findMissing(config, plan, ServerModules.MAINSTAY.domains());
            missingSlots.forEach(loss -> print("- " + loss));
            if (dryRun || !yes) {
                print("", "Nothing was changed. Repeat the command with --yes to recover.");
                return ExitCode.OK;
            }
            for (Survivor survivor : plan.survivors()) {
                requireOthersStopped(survivor);
            }
            List<Integer> lost = plan.lostGroups().stream().map(DataGroup::id).toList();
            if (!(lost.isEmpty() && missingSlots.isEmpty()) && !loseData) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "Nothing was changed: %s would be lost. Name all surviving data directories with --from, restore a backup, or accept the loss with --lose-data"
                                .formatted(
                                        lost.isEmpty()
                                                ? String.join(" and ", missingSlots)
                                                : "raft groups " + lost));
            }
            RestoreVerifier.Contents contents =
                    from.isEmpty()
                            ? ClusterRecovery.run(config)
                            : ClusterRecovery.merge(
                                    config, plan, error -> print("Warning: " + error));
            Set<Integer> missing = new TreeSet<>(lost);
            plan.survivors()
                    .getFirst()
                    .others()
                    .keySet()
                    .forEach(node -> missing.add(GroupKind.SINGLE.id(node)));
            for (int group : missing) {
                contents.namesByGroup()
                        .getOrDefault(group, List.of())
                        .forEach(
                                name ->
                                        print(
                                                "Lost with raft group %s: the messages of %s"
                                                        .formatted(
                                                                GroupInfo.of(group).name(), name)));
            }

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

    private static void requireOthersStopped(Survivor survivor) {
        for (Map.Entry<Integer, String> other : survivor.others().entrySet()) {
            if (ClusterDirectory.isListening(other.getValue())) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "Nothing was changed: %s is still reachable at %s. Start this node so that the two can reconnect, or stop that node first"
                                .formatted(
                                        NodeDisplayNames.display(survivor.names(), other.getKey()),
                                        other.getValue()));
            }
        }
    }

    private void printPlan(RecoveryPlan plan) {
        for (Survivor survivor : plan.survivors()) {
            print(
                    "%s has %,d log entries, the latest from %s. It knew %d other nodes, and provides the data groups %s."
                            .formatted(
                                    survivor.directory(),
                                    survivor.entries(),
                                    survivor.lastEntryTime(),
                                    survivor.others().size(),
                                    plan.groupsFrom(survivor).stream()
                                            .filter(GroupKind::isPlacedGroup)
                                            .toList()));
        }
        print(
                "",
                "Possible data loss:",
                "- the latest changes that were not yet replicated here; if several nodes survived, name them all with --from",
                "- single-replica queues from before 0.3.0, except those in "
                        + plan.survivors().getFirst().directory());
        plan.lostGroups().forEach(group -> print(describeLoss(plan, group)));
    }

    private static String describeLoss(RecoveryPlan plan, DataGroup group) {
        Map<Integer, String> names = plan.survivors().getFirst().names();
        return "- raft group %d, stored on %s, will be %s: its %s%s%s"
                .formatted(
                        group.id(),
                        group.isAdopted()
                                ? group.hosts().stream()
                                        .map(node -> NodeDisplayNames.display(names, node))
                                        .collect(Collectors.joining(", "))
                                : "other nodes",
                        plan.sourceOf(group.id()).isPresent() ? "incomplete" : "empty",
                        switch (GroupKind.of(group.id())) {
                            case REGISTRY -> "services";
                            case KEYS -> "Redis keys";
                            default -> "queues and partitions";
                        },
                        group.id() <= plan.dataGroups().initialCount()
                                ? ", its share of transactions, row locks and consumer groups"
                                : "",
                        group.id() == GroupKind.DATA.id(1) ? ", all jobs and message topics" : "");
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
