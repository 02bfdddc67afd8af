package io.mainstay.kernel.controller;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Creates and deletes this node's replicas of data groups as the intent says, and reports new ones
/// when they have caught up.
///
/// It acts only on a linearizable read of the intent. On an old one, such as during the replay
/// after a restart, it would delete a voter or bootstrap a group a second time.
///
/// Confined to the thread that ticks.
final class ReplicaReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReconciler.class);

    private static final long MAX_HOLD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final PlacementContext context;
    private final RaftGroups groups;
    private final int self;
    private final ShardHeapGuard heapGuard;

    /// A replica that is being deleted must not be reported, even if it is wanted again.
    private Set<Integer> deleting = Set.of();

    /// The version for which each group's replica was last reported. It may be a voter by now.
    private final Map<Integer, Long> reported = new HashMap<>();

    /// An obsolete replica's log end, and the time after which it is deleted even if that is held.
    private record HeldLog(long end, long deadlineNanos) {}

    private final Map<Integer, HeldLog> heldLogs = new HashMap<>();

    private String loggedFailure = "";

    ReplicaReconciler(PlacementContext context) {
        this.context = context;
        this.groups = context.groups;
        this.self = context.self;
        this.heapGuard = new ShardHeapGuard(self, groups.meta().memory());
    }

    void reconcile() {
        DataGroups intent = context.intent();
        if (!obsolete(intent).isEmpty()
                || !missing(intent, this::mustBootstrap).isEmpty()
                || !toCopy(intent).isEmpty()) {
            context.start(
                    "change replicas", () -> context.currentIntent().thenCompose(this::change));
        }
        for (DataGroup group : intent.byId().values()) {
            if (group.catchingUp().contains(self)
                    && groups.find(group.id()) instanceof RaftGroup replica
                    && groups.isAnnounced(replica)) {
                context.start(
                        "report replica " + group.id(),
                        () ->
                                context.readBarrier(replica)
                                        .thenCompose(_ -> report(group, replica)));
            }
        }
    }

    private CompletableFuture<Boolean> report(DataGroup group, RaftGroup replica) {
        if (deleting.contains(group.id()) || replica.isRemoved()) {
            return CompletableFuture.completedFuture(false);
        }
        reported.put(group.id(), group.version());
        LOG.info(
                "The new replica of raft group {} has caught up and can become a voter",
                group.id());
        return context.submit(new DataGroupCommand.CaughtUp(group.id(), group.version(), self));
    }

    private CompletableFuture<Boolean> change(DataGroups intent) {
        deleting = obsolete(intent);
        Set<Integer> toBootstrap = missing(intent, this::mustBootstrap);
        CompletableFuture<Boolean> change;
        if (!deleting.isEmpty()) {
            change = groups.discardReplicas(deleting);
        } else if (!toBootstrap.isEmpty()) {
            change = groups.bootstrapGroups(toBootstrap, intent.initialCount());
        } else {
            change = groups.addReplicas(toCopy(intent), intent.initialCount());
        }
        return context.confine(change).whenComplete((_, failure) -> onChanged(failure));
    }

    private void onChanged(@Nullable Throwable failure) {
        deleting = Set.of();
        String message = failure == null ? "" : String.valueOf(failure.getMessage());
        if (!message.isEmpty() && !message.equals(loggedFailure)) {
            LOG.warn("Cannot change the data replicas of this node; retrying: {}", message);
        }
        loggedFailure = message;
    }

    private Set<Integer> toCopy(DataGroups intent) {
        return heapGuard.admit(
                missing(intent, ReplicaReconciler::mayCopy), intent, id -> groups.find(id) != null);
    }

    private Set<Integer> missing(DataGroups intent, Predicate<DataGroup> condition) {
        Set<Integer> ids = new TreeSet<>();
        for (DataGroup group : intent.byId().values()) {
            if (group.replicas().contains(self)
                    && groups.find(group.id()) == null
                    && condition.test(group)) {
                ids.add(group.id());
            }
        }
        return ids;
    }

    /// Only one node is ever named, and only until it has reported its replica.
    private boolean mustBootstrap(DataGroup group) {
        return group.state() == DataGroup.State.CREATING
                && group.leader() == self
                && group.catchingUp().contains(self);
    }

    private static boolean mayCopy(DataGroup group) {
        return !group.hosts().isEmpty();
    }

    private Set<Integer> obsolete(DataGroups intent) {
        Set<Integer> ids = new TreeSet<>();
        for (RaftGroup replica : groups.hostedPlaced()) {
            DataGroup group = intent.find(replica.id());
            if (group == null
                    || (group.state() != DataGroup.State.CREATING
                            && !context.isAlone()
                            && isObsolete(group, replica))) {
                ids.add(replica.id());
            }
        }
        heldLogs.keySet().retainAll(ids);
        ids.removeIf(this::hasHeldLog);
        return ids;
    }

    /// Whether the archive may still need entries that the new replica got only as a snapshot.
    private boolean hasHeldLog(int group) {
        if (!(groups.findLog(group) instanceof JournalRaftLog log)) {
            return false;
        }
        long now = context.clock.nanoTime();
        HeldLog held =
                heldLogs.computeIfAbsent(
                        group, _ -> new HeldLog(log.committedEnd(), now + MAX_HOLD_NANOS));
        return groups.heldFrom(group) < held.end && now - held.deadlineNanos < 0;
    }

    private boolean isObsolete(DataGroup group, RaftGroup replica) {
        if (!group.keepsReplicaOn(self)) {
            // A voter that reaches its leader either learns of its removal, or is adopted.
            List<Integer> voters = replica.status().voters();
            return !voters.equals(List.of(self))
                    && !(voters.contains(self) && replica.hasLiveLeader());
        }
        // A replica that has missed its removal asks only the voters that it knows, and they may
        // all
        // be gone. It starts over.
        return group.catchingUp().contains(self)
                && reported.getOrDefault(group.id(), -1L) != group.version()
                && replica.isReplicated()
                && !replica.hasLiveLeader()
                && replica.status().voters().contains(self);
    }
}
