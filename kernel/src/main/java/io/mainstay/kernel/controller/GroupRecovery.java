package io.mainstay.kernel.controller;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.HostReport;
import io.mainstay.kernel.placement.ReplicaReport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Recovers a data group after the operator has removed so many of its voters from the cluster that
/// it can never have a majority again. Entries that only they had are lost.
///
/// ```
/// controller  every survivor has reported its log → the intent names only the most recent one
/// that node   reads the intent linearizably → appends a voter set with itself alone
/// planner     restores the replication factor, as after any loss
/// ```
/// Removed nodes cannot connect, and the intent names one survivor, so no second leader can arise.
/// Confined to the thread that ticks.
final class GroupRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRecovery.class);

    private record Survivor(int node, int lastTerm, ReplicaReport report) {}

    /// Raft's order: the greatest log has every committed entry that any of the others has.
    private static final Comparator<Survivor> UP_TO_DATE =
            Comparator.comparingInt(Survivor::lastTerm)
                    .thenComparingLong(survivor -> survivor.report.endOffset())
                    .thenComparingInt(survivor -> -survivor.node);

    private final PlacementContext context;

    GroupRecovery(PlacementContext context) {
        this.context = context;
    }

    void reconcile() {
        if (context.probe.members().former().isEmpty()) {
            return;
        }
        boolean isController = context.groups.meta().status().role() == RaftGroup.Role.LEADER;
        for (DataGroup group : context.intent().byId().values()) {
            String step = "recover group " + group.id();
            if (mustTakeOver(group)) {
                context.start(
                        step,
                        () ->
                                context.currentIntent()
                                        .thenApply(intent -> takeOver(intent.find(group.id()))));
            } else if (isController
                    && chooseSurvivor(group, context.probe) instanceof Integer node) {
                context.start(
                        step,
                        () ->
                                context.submit(
                                        new DataGroupCommand.Adopt(
                                                group.id(), group.version(), List.of(node), node)));
            }
        }
    }

    /// Returns the node from whose replica the group must continue; null if it needs no recovery, has
    /// been given one already, or a survivor has not reported.
    static @Nullable Integer chooseSurvivor(DataGroup group, ClusterProbe probe) {
        Set<Integer> former = probe.members().former().keySet();
        if (!group.isActive() || group.hosts().size() < 2 || former.containsAll(group.hosts())) {
            return null;
        }
        List<Survivor> survivors = new ArrayList<>();
        for (int node :
                Stream.concat(group.replicas().stream(), group.outgoing().stream())
                        .filter(each -> !former.contains(each))
                        .toList()) {
            ReplicaReport report = probe.replica(node, group.id());
            int lastTerm = probe.lastTermWithoutLeader(node, group.id());
            if (report != null && lastTerm >= 0) {
                survivors.add(new Survivor(node, lastTerm, report));
            } else if (report != null || !probe.isUp(node) || group.hosts().contains(node)) {
                return null;
            }
        }
        Survivor best = Collections.max(survivors, UP_TO_DATE);
        return hasLostMajority(best.report.voters(), former) ? best.node : null;
    }

    private static boolean hasLostMajority(List<Integer> voters, Set<Integer> former) {
        return !voters.isEmpty()
                && voters.stream().filter(node -> !former.contains(node)).count()
                        <= voters.size() / 2;
    }

    private boolean mustTakeOver(DataGroup group) {
        return group.isActive()
                && group.hosts().equals(List.of(context.self))
                && context.groups.find(group.id()) instanceof RaftGroup replica
                && HostReport.lastTermWithoutLeader(replica) >= 0
                && hasLostMajority(
                        replica.status().voters(), context.probe.members().former().keySet());
    }

    private boolean takeOver(@Nullable DataGroup group) {
        if (group != null && mustTakeOver(group)) {
            LOG.warn(
                    "Raft group {} has lost its majority and continues from this node's replica at offset {}. Writes that only removed nodes had are lost",
                    group.id(),
                    context.groups.group(group.id()).status().endOffset());
            context.groups.forceSoleVoter(group.id());
        }
        return false;
    }
}
