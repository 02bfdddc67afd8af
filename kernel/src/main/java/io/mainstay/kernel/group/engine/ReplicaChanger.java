package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.ReplicaListener;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.proposal.ProposalForwarder;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Adds and removes replicas while the node runs, one change at a time.
///
/// ```
/// add     delete old files → reset record, synced → identity file → start → notify listeners
/// remove  identity file → stop → notify listeners → delete files → release the journal records
/// ```
/// The identity file decides which replicas a restart opens, so a crash leaves a change either
/// complete or not begun. A new replica never loads the data of an earlier one: those files are
/// deleted, and that log is void, before the identity file names it.
///
/// The steps alternate between the [drivers][RaftSchedulerPool#runOnDataDrivers] and a short-lived
/// thread for disk I/O. Thread-safe.
public final class ReplicaChanger {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaChanger.class);

    private final Platform platform;
    private final Journal journal;
    private final GroupLoader loader;
    private final RaftSchedulerPool schedulers;
    private final HostedGroups hosted;
    private final Function<GroupInfo, List<StateMachine<?, ?>>> machines;

    /// Has the identity that was written last.
    private volatile GroupFactory factory;

    /// Guarded by itself, like `announced`.
    private final List<ReplicaListener> listeners = new ArrayList<>();

    /// The replicas that the listeners know, by group id.
    private final Map<Integer, RaftGroup> announced = new TreeMap<>();

    // The following fields are guarded by this object.
    private @Nullable Change current;
    private Threads.@Nullable Handle ioThread;
    private boolean closed;

    ReplicaChanger(
            GroupFactory factory,
            GroupLoader loader,
            RaftSchedulerPool schedulers,
            HostedGroups hosted,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines) {
        this.platform = factory.platform();
        this.journal = factory.journal();
        this.factory = factory;
        this.loader = loader;
        this.schedulers = schedulers;
        this.hosted = hosted;
        this.machines = machines;
        hosted.all().forEach(runner -> announced.put(runner.group().id, runner.group()));
    }

    /// See [io.mainstay.kernel.host.RaftGroups#addReplicaListener].
    public void addListener(ReplicaListener listener) {
        synchronized (listeners) {
            listeners.add(listener);
            announced.values().forEach(listener::onAdded);
        }
    }

    /// See [io.mainstay.kernel.host.RaftGroups#addReplicas].
    ///
    /// @param bootstrap whether the groups are new, with this node as their sole voter
    public CompletableFuture<Boolean> add(Set<Integer> groups, int dataGroups, boolean bootstrap) {
        requireDataGroups(groups);
        InitialVoters voters = bootstrap ? InitialVoters.soleVoter(factory.identity()) : null;
        return begin(
                new Addition(
                        groups, voters, added -> identityAdding(added, dataGroups, bootstrap)));
    }

    /// See [io.mainstay.kernel.host.RaftGroups#addKeyspaceReplica].
    public CompletableFuture<Boolean> addKeyspace(Map<Integer, String> initialVoters) {
        InitialVoters voters =
                initialVoters.isEmpty()
                        ? null
                        : InitialVoters.of(factory.identity(), initialVoters);
        return begin(
                new Addition(
                        Set.of(GroupKind.KEYSPACE.id(1)),
                        voters,
                        _ -> factory.identity().withKeyspace()));
    }

    /// See [io.mainstay.kernel.host.RaftGroups#removeReplicas].
    ///
    /// @param force whether to remove replicas that take themselves for voters, too
    public CompletableFuture<Boolean> remove(Set<Integer> groups, boolean force) {
        requireDataGroups(groups);
        return begin(new Removal(groups, force));
    }

    /// See [io.mainstay.kernel.host.RaftGroups#isAnnounced].
    public boolean isAnnounced(RaftGroup replica) {
        synchronized (listeners) {
            return replica.equals(announced.get(replica.id()));
        }
    }

    private static void requireDataGroups(Set<Integer> groups) {
        Check.that(
                groups.stream().allMatch(GroupKind::isPlacedGroup),
                "only replicas of data groups can be added and removed, not %s",
                groups);
    }

    private synchronized CompletableFuture<Boolean> begin(Change change) {
        if (closed) {
            return CompletableFuture.failedFuture(new IOException("the node is stopping"));
        }
        try {
            schedulers.filePin().acquire("a change of this node's replicas");
        } catch (IOException busy) {
            return CompletableFuture.failedFuture(busy);
        }
        current = change;
        change.onDriver(change::start);
        return change.result;
    }

    /// Waits for a running I/O step, and fails the change in progress. Call after the kernel's
    /// threads have stopped.
    public void close() {
        Change change;
        Threads.Handle running;
        synchronized (this) {
            closed = true;
            change = current;
            running = ioThread;
        }
        if (running != null) {
            running.close();
        }
        if (change != null) {
            change.result.completeExceptionally(new IOException("the node is stopping"));
        }
    }

    private NodeIdentity identityAdding(Set<Integer> groups, int dataGroups, boolean bootstrap) {
        NodeIdentity before = factory.identity();
        SortedMap<Integer, Uuid> ids = before.hostedDataReplicas();
        // The first replica of a group has no predecessor, and is the initial voter under its
        // directory's id.
        for (int id : groups) {
            ids.put(id, bootstrap ? before.directoryId() : before.newReplicaId(platform));
        }
        return factory.identity().withDataReplicas(dataGroups, ids);
    }

    private void store(NodeIdentity changed) throws IOException {
        changed.write(platform.disk());
        factory = factory.withIdentity(changed);
    }

    private void deleteFiles(int group, StateMachineSet groupMachines) throws IOException {
        SnapshotStore.deleteAll(platform.disk(), group);
        factory.schedulers().segments().stores().delete(group);
        for (String directory : groupMachines.filesDirectories()) {
            FileBlockStore.deleteAll(platform.disk(), directory);
        }
    }

    private void announce(LocalGroup group, boolean isAdded) {
        synchronized (listeners) {
            if (isAdded) {
                announced.put(group.id, group);
                listeners.forEach(
                        each -> group.runCallback("replica listener", () -> each.onAdded(group)));
            } else {
                announced.remove(group.id);
                listeners
                        .reversed()
                        .forEach(
                                each ->
                                        group.runCallback(
                                                "replica listener", () -> each.onRemoved(group)));
            }
        }
    }

    private interface IdentityChange {
        NodeIdentity adding(Set<Integer> groups) throws IOException;
    }

    private interface Step {
        void run() throws IOException;
    }

    /// A sequence of steps, each of which schedules the next. An exception ends it.
    private abstract class Change {
        final CompletableFuture<Boolean> result = new CompletableFuture<>();

        final Set<Integer> groups;

        Change(Set<Integer> groups) {
            this.groups = new TreeSet<>(groups);
        }

        /// The first step. Driver thread.
        abstract void start() throws IOException;

        /// Releases the journal records of groups without a running replica. If the identity file
        /// names such a group after a failure, its log is empty and needs no record.
        private void cleanUp() {
            groups.stream()
                    .filter(id -> hosted.find(id) == null)
                    .forEach(id -> journal.release(id, journal.end()));
        }

        final void onDriver(Step step) {
            schedulers.runOnDataDrivers(() -> runStep(step));
        }

        /// Driver thread only.
        final void onDriverWhen(BooleanSupplier condition, Step step) {
            schedulers.runWhen(condition, () -> runStep(step));
        }

        final void onIoThread(Step step) {
            synchronized (ReplicaChanger.this) {
                if (!closed) {
                    ioThread = platform.threads().start("mainstay-replicas", () -> runStep(step));
                }
            }
        }

        private void runStep(Step step) {
            try {
                step.run();
            } catch (IOException | RuntimeException | Error e) {
                end(() -> result.completeExceptionally(e));
            }
        }

        final void finish(boolean changed) {
            end(() -> result.complete(changed));
        }

        private void end(Runnable complete) {
            schedulers.runOnDataDrivers(
                    () -> {
                        try {
                            cleanUp();
                        } catch (RuntimeException e) {
                            LOG.warn("Cannot release the journal records of a removed replica", e);
                        }
                        schedulers.filePin().release();
                        complete.run();
                    });
        }
    }

    private final class Addition extends Change {
        private record NewReplica(GroupStorage storage, StateMachineSet machines) {}

        private final @Nullable InitialVoters voters;
        private final IdentityChange identityChange;
        private final List<NewReplica> replicas = new ArrayList<>();

        /// @param voters the voters to bootstrap the groups with; null to start as an observer
        Addition(
                Set<Integer> groups,
                @Nullable InitialVoters voters,
                IdentityChange identityChange) {
            super(groups);
            this.voters = voters;
            this.identityChange = identityChange;
        }

        @Override
        void start() throws IOException {
            groups.removeIf(id -> hosted.find(id) != null);
            if (groups.isEmpty()) {
                finish(false);
                return;
            }
            NodeIdentity changed = identityChange.adding(groups);
            onIoThread(() -> openStorage(changed));
        }

        private void openStorage(NodeIdentity changed) throws IOException {
            for (int id : groups) {
                StateMachineSet groupMachines =
                        new StateMachineSet(machines.apply(GroupInfo.of(id)));
                deleteFiles(id, groupMachines);
                replicas.add(
                        new NewReplica(
                                factory.withIdentity(changed).newStorage(id), groupMachines));
            }
            onDriver(() -> resetLogs(changed));
        }

        private void resetLogs(NodeIdentity changed) {
            for (NewReplica replica : replicas) {
                journal.release(replica.storage.id(), journal.end());
                replica.storage.reset();
            }
            long end = journal.end();
            onDriverWhen(
                    () -> journal.synced() >= end || journal.hasFailed(),
                    () -> onIoThread(() -> commit(changed)));
        }

        private void commit(NodeIdentity changed) throws IOException {
            if (journal.hasFailed()) {
                throw new IOException("the journal has failed; restart the node");
            }
            if (voters != null) {
                for (NewReplica replica : replicas) {
                    replica.storage.bootstrapIfNew(voters);
                }
            }
            store(changed);
            onDriver(this::startEngines);
        }

        private void startEngines() throws IOException {
            // The node gets all of them or none.
            List<GroupRunner> runners = new ArrayList<>();
            int metaTerm = hosted.get(GroupKind.META.id(1)).group().status().term();
            for (NewReplica replica : replicas) {
                if (voters != null && RestoredTerm.isRestored(metaTerm)) {
                    // Its partitions may have existed in the lost history.
                    replica.storage.raiseTerm(metaTerm);
                }
                runners.add(loader.createRunner(factory, replica.storage, replica.machines));
            }
            hosted.add(runners);
            runners.forEach(runner -> runner.group().wakeDriver());
            onIoThread(
                    () -> {
                        runners.forEach(runner -> announce(runner.group(), true));
                        LOG.info("Added replicas of raft groups {} to this node", groups);
                        finish(true);
                    });
        }
    }

    private final class Removal extends Change {

        private final boolean force;

        Removal(Set<Integer> groups, boolean force) {
            super(groups);
            this.force = force;
        }

        @Override
        void start() throws IOException {
            SortedMap<Integer, Uuid> remaining = factory.identity().hostedDataReplicas();
            groups.retainAll(remaining.keySet());
            remaining.keySet().removeAll(groups);
            List<GroupRunner> runners =
                    groups.stream().map(hosted::find).filter(Objects::nonNull).toList();
            if (groups.isEmpty()
                    || !runners.stream()
                            .allMatch(
                                    each ->
                                            force
                                                    || each.engine()
                                                            .membership()
                                                            .isSettledObserver())) {
                finish(false);
                return;
            }
            NodeIdentity changed =
                    factory.identity().withDataReplicas(factory.identity().dataGroups(), remaining);
            onIoThread(
                    () -> {
                        store(changed);
                        onDriver(() -> drain(runners));
                    });
        }

        /// Waits for the writes that clients began here, whose outcome would otherwise be unknown.
        private void drain(List<GroupRunner> runners) {
            long deadline = platform.clock().nanoTime() + ProposalForwarder.TIMEOUT_NANOS;
            onDriverWhen(
                    () -> runners.stream().allMatch(each -> isDrained(each.group(), deadline)),
                    () -> stop(runners));
        }

        private static boolean isDrained(LocalGroup group, long deadline) {
            return group.proposals.forwarder().isIdle()
                    || !group.hasLiveLeader()
                    || group.clock.nanoTime() - deadline >= 0;
        }

        private void stop(List<GroupRunner> runners) {
            runners.forEach(runner -> runner.group().fenceState.remove());
            onDriverWhen(() -> haveStopped(runners), () -> detach(runners));
        }

        private static boolean haveStopped(Collection<GroupRunner> runners) {
            return runners.stream()
                    .allMatch(each -> each.applier().isStopped() && !each.rebuilder().isReading());
        }

        private void detach(List<GroupRunner> runners) {
            hosted.remove(runners);
            for (GroupRunner runner : runners) {
                runner.engine().close();
                runner.group().close();
            }
            onIoThread(() -> delete(runners));
        }

        private void delete(List<GroupRunner> runners) throws IOException {
            for (GroupRunner runner : runners) {
                runner.applier().close();
                announce(runner.group(), false);
            }
            for (GroupRunner runner : runners) {
                runner.applier().machines().clear();
                deleteFiles(runner.group().id, runner.applier().machines());
            }
            LOG.info("Removed the replicas of raft groups {} from this node", groups);
            finish(true);
        }
    }
}
