package io.mainstay.kernel.controller;

import io.mainstay.kernel.cluster.PendingParts;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs the [PlacementPlanner] while this node leads `meta`, and records its plans.
///
/// Each command names the version of the group that it was planned for, so a plan of a deposed
/// controller does no harm. Confined to the thread that ticks.
final class PlacementController {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementController.class);

    private final PlacementContext context;
    private final ClusterObserver observer;
    private final boolean autoBalance;

    /// The last input for which there was nothing to do.
    private @Nullable PlanInput idleInput;

    PlacementController(PlacementContext context, ClusterObserver observer, boolean autoBalance) {
        this.context = context;
        this.observer = observer;
        this.autoBalance = autoBalance;
    }

    void tick() {
        // Until all parts of a restore are there, the first nodes would get too many replicas.
        if (context.groups.meta().status().role() == RaftGroup.Role.LEADER
                && new PendingParts(context.probe.members()).isEmpty()) {
            context.start("plan", this::plan);
        }
    }

    private boolean isBalancing() {
        return autoBalance || context.intent().rebalancing();
    }

    /// See [PlacementService#isBalanced].
    boolean isBalanced() {
        return isIdle(isBalancing());
    }

    /// @param balance whether moves that only even out the nodes count
    boolean isIdle(boolean balance) {
        return context.intent().isSettled()
                && observer.areAllRegistered()
                && PlacementPlanner.plan(observer.input(balance, true)).stream()
                        .allMatch(DataGroupCommand.SetLarge.class::isInstance);
    }

    private CompletableFuture<Boolean> plan() {
        boolean isStable = observer.isMembershipStable();
        PlanInput input = observer.input(isStable && isBalancing(), isStable);
        List<DataGroupCommand> commands =
                input.equals(idleInput) ? List.of() : PlacementPlanner.plan(input);
        idleInput = commands.isEmpty() ? input : null;
        if (commands.isEmpty()
                && input.balance()
                && input.intent().rebalancing()
                && input.intent().isSettled()) {
            return context.submit(new DataGroupCommand.SetRebalancing(false));
        }
        List<CompletableFuture<Boolean>> results =
                commands.stream()
                        .filter(
                                command ->
                                        !(command instanceof DataGroupCommand.MarkLost lost)
                                                || isLost(lost.group(), input.intent()))
                        .map(command -> record(command, input.intent()))
                        .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(_ -> results.stream().allMatch(CompletableFuture::join));
    }

    /// Confirms a loss. The planner's members may be older than its intent. After a restore, the intent
    /// names only former members until this node has adopted the group.
    private boolean isLost(int group, DataGroups intent) {
        RaftGroup replica = context.groups.find(group);
        return context.probe.members().former().keySet().containsAll(intent.hostsOf(group))
                && (replica == null || replica.isReplicated());
    }

    private CompletableFuture<Boolean> record(DataGroupCommand command, DataGroups before) {
        return context.submit(command)
                .thenApply(
                        tookEffect -> {
                            if (tookEffect) {
                                log(command, before);
                            }
                            return tookEffect;
                        });
    }

    private void log(DataGroupCommand command, DataGroups before) {
        switch (command) {
            case DataGroupCommand.Assign assign
                    when before.find(assign.group()) instanceof DataGroup group
                            && !group.replicas().equals(assign.replicas()) ->
                    LOG.info(
                            "Moving raft group {} from nodes {} to {}",
                            group.id(),
                            names(group.replicas()),
                            names(assign.replicas()));
            case DataGroupCommand.CreateInPool pooled -> log(pooled.create(), before);
            case DataGroupCommand.Create create ->
                    LOG.info(
                            "Creating raft group {} with replication factor {} on nodes {}",
                            create.group(),
                            create.factor(),
                            names(create.replicas()));
            case DataGroupCommand.CancelCreate cancel ->
                    LOG.info(
                            "Cancelled the creation of raft group {}: one of its replicas is down",
                            cancel.group());
            case DataGroupCommand.MarkLost lost ->
                    LOG.warn(
                            "Raft group {} is lost: all nodes with a replica were removed. Delete its queues and topics",
                            lost.group());
            default -> LOG.debug("Placement changed: {}", command);
        }
    }

    private List<String> names(List<Integer> nodes) {
        return nodes.stream().map(context.probe.members()::nameOf).toList();
    }
}
