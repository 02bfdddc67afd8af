package io.mainstay.kernel.controller;

import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Makes the voters of the data groups that this node leads follow the intent, one at a time.
///
/// ```
/// all new replicas have caught up → promote each → demote the outgoing ones → complete the move
/// ```
/// An outgoing leader transfers its leadership, and its successor demotes it.
///
/// Each step reads the intent linearizably, then confirms the leadership, and takes effect only in
/// that term. A later leader therefore never acts on an older intent, and cannot promote a replica
/// that a completed move has released.
///
/// Confined to the thread that ticks.
final class MoveExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(MoveExecutor.class);

    private final PlacementContext context;
    private final RaftGroups groups;
    private final int self;

    private sealed interface Step {}

    private record ChangeVoter(int node, boolean add) implements Step {}

    private record TransferLeadership(int successor) implements Step {}

    private record Report(DataGroupCommand command) implements Step {}

    MoveExecutor(PlacementContext context) {
        this.context = context;
        this.groups = context.groups;
        this.self = context.self;
    }

    void reconcile() {
        for (RaftGroup replica : groups.hostedPlaced()) {
            RaftGroup.GroupStatus status = replica.status();
            if (status.role() == RaftGroup.Role.LEADER
                    && nextStep(context.intent().find(replica.id()), status.voters()) != null) {
                context.start(
                        "move group " + replica.id() + " in term " + status.term(),
                        () ->
                                context.currentIntent()
                                        .thenCompose(
                                                intent -> advance(replica, status.term(), intent)));
            }
        }
    }

    private CompletableFuture<Boolean> advance(RaftGroup replica, int term, DataGroups intent) {
        int id = replica.id();
        return context.readBarrier(replica)
                .thenCompose(_ -> context.confine(groups.committedVoters(id, term)))
                .thenCompose(voters -> execute(id, term, nextStep(intent.find(id), voters)));
    }

    private @Nullable Step nextStep(@Nullable DataGroup group, List<Integer> voters) {
        if (group == null || !voters.contains(self)) {
            return null;
        }
        if (voters.equals(group.replicas())) {
            return group.moving() && group.catchingUp().isEmpty()
                    ? new Report(new DataGroupCommand.CompleteMove(group.id(), group.version()))
                    : null;
        }
        if (!group.moving() || (context.isAlone() && voters.size() == 1)) {
            // After an upgrade, a restore or a recovery, the voters are right and the intent is
            // not.
            return new Report(
                    new DataGroupCommand.Adopt(group.id(), group.version(), voters, self));
        }
        return nextMoveStep(group, voters);
    }

    private @Nullable Step nextMoveStep(DataGroup group, List<Integer> voters) {
        Set<Integer> live = new HashSet<>(groups.followers(group.id()));
        live.removeIf(node -> !context.probe.isUp(node));
        // A removed node stays connected for a moment.
        live.removeAll(context.probe.members().former().keySet());
        live.add(self);
        List<Integer> surplus =
                voters.stream()
                        .filter(node -> !group.replicas().contains(node))
                        .sorted(
                                Comparator.comparing((Integer node) -> node == self)
                                        .thenComparing(live::contains))
                        .toList();
        for (int node : surplus) {
            if (node != self && context.probe.members().former().containsKey(node)) {
                return new ChangeVoter(node, false);
            }
        }
        List<Integer> missing =
                group.replicas().stream().filter(node -> !voters.contains(node)).toList();
        if (!missing.isEmpty()) {
            return group.catchingUp().isEmpty() && live.containsAll(missing)
                    ? new ChangeVoter(missing.getFirst(), true)
                    : null;
        }
        int node = surplus.getFirst();
        if (live.contains(node) && !live.containsAll(group.replicas())) {
            // Never trade a working replica for one that is down.
            return null;
        }
        return node == self ? new TransferLeadership(group.leader()) : new ChangeVoter(node, false);
    }

    private CompletableFuture<Boolean> execute(int group, int term, @Nullable Step step) {
        return switch (step) {
            case null -> CompletableFuture.completedFuture(false);
            case Report(DataGroupCommand command) -> context.submit(command);
            case ChangeVoter(int node, boolean add) -> changeVoter(group, term, node, add);
            case TransferLeadership(int successor) -> {
                groups.resign(group, successor);
                yield CompletableFuture.completedFuture(false);
            }
        };
    }

    private CompletableFuture<Boolean> changeVoter(int group, int term, int node, boolean add) {
        ClusterMembers members = context.probe.members();
        String directory = members.directoryOf(node);
        if (directory == null) {
            return CompletableFuture.completedFuture(false);
        }
        return context.confine(groups.changeVoter(group, term, node, directory, add))
                .thenApply(
                        error -> {
                            if (error.isEmpty()) {
                                LOG.info(
                                        add
                                                ? "Node {} is now a voter in raft group {}"
                                                : "Node {} is no longer a voter in raft group {}",
                                        members.nameOf(node),
                                        group);
                            } else {
                                LOG.debug("Voter change in raft group {} failed: {}", group, error);
                            }
                            return error.isEmpty();
                        });
    }
}
