package io.mainstay.kernel.group;

import io.mainstay.kernel.group.snapshot.SnapshotListener;
import io.mainstay.kernel.group.proposal.CommitLinger;
import io.mainstay.common.Check;
import io.mainstay.kernel.directory.DirectoryUpgrade;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.engine.GroupApplier;
import io.mainstay.kernel.group.engine.GroupEngine;
import io.mainstay.kernel.group.engine.GroupFactory;
import io.mainstay.kernel.group.engine.GroupRebuilder;
import io.mainstay.kernel.group.engine.GroupRunner;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.engine.LocalGroup;
import io.mainstay.kernel.group.engine.RaftScheduler;
import io.mainstay.kernel.group.engine.SnapshotLoadPolicy;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.group.engine.GroupStorage;
import io.mainstay.kernel.group.log.ReplayDispatcher;
import io.mainstay.kernel.group.snapshot.SnapshotServer;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntSupplier;

/// Opens, runs and administers all raft groups of this node, which share one journal. One driver
/// thread runs their engines, one thread syncs the journal, one applies entries, and one
/// preallocates segments (see [RaftScheduler]). A [PayloadRelocator] keeps the journal short.
public final class RaftGroups implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftGroups.class);

    /// Interval at which [#awaitReady] checks whether startup can still succeed.
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// A replica that has not fetched for this long is down or is installing a snapshot.
    private static final long FOLLOWER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// See [#setCommitDelay].
    public static final Duration DEFAULT_COMMIT_DELAY = CommitLinger.DEFAULT_MAX_DELAY;

    private final Platform platform;
    private final Journal journal;
    public final RaftScheduler scheduler;
    private final GroupWiring wiring;

    /// The groups with a replica on this node, ordered by id.
    private final List<GroupRunner> hosted = new CopyOnWriteArrayList<>();

    private final Map<Integer, GroupRunner> byId = new ConcurrentHashMap<>();

    /// Counts down when a hosted group first becomes ready.
    private volatile CountDownLatch notReady = new CountDownLatch(0);

    private NodeIdentity identity;
    private List<Integer> removedGroupIds = List.of();
    private boolean started;

    private RaftGroups(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            GroupWiring wiring,
            NodeIdentity identity) {
        this.identity = identity;
        this.platform = platform;
        this.journal = journal;
        this.wiring = wiring;
        this.scheduler =
                new RaftScheduler(
                        config, platform, journal, wiring, hosted, () -> notReady.countDown());
    }

    /// Returns the number of data groups of a data directory: the number it was created with, or
    /// `configured` for a new one. Changes nothing.
    ///
    /// @throws IOException if the directory is unreadable, or a non-default `configured` differs
    ///     from its number
    public static int dataGroups(Disk disk, int configured) throws IOException {
        return NodeIdentity.dataGroups(disk, configured);
    }

    /// Whether the data directory bootstrapped its cluster, rather than joining one.
    ///
    /// @return null if the directory is not initialized yet
    public static @Nullable Boolean hasBootstrapped(Platform platform) throws IOException {
        return NodeIdentity.exists(platform.disk())
                ? !NodeIdentity.read(platform.disk()).joined()
                : null;
    }

    /// Returns the number of data groups with a replica in an existing data directory.
    public static int dataGroups(Disk disk) throws IOException {
        return NodeIdentity.read(disk).dataGroups();
    }

    /// Generates the id for a data directory that will join a cluster, see
    /// [RaftGroupsConfig.JoinInfo].
    public static String newDirectoryId(Platform platform) {
        return NodeIdentity.randomUuid(platform).toString();
    }

    /// Replays the journal, restores the state machines from their snapshots and creates the
    /// engines. Starts no thread.
    ///
    /// @param machines creates the state machines of a hosted group; called once per group
    /// @param migration migrates state that an earlier release kept in other groups
    /// @param link the link to other nodes, if there are any
    /// @throws IOException if the journal or a snapshot is corrupt; the message gives the location
    public static RaftGroups open(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines,
            StateMigration migration,
            PeerLink link)
            throws IOException {
        return open(config, platform, journal, machines, migration, new GroupWiring(link));
    }

    /// Opens a directory of the current format, or creates one.
    public static RaftGroups open(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines)
            throws IOException {
        return open(config, platform, journal, machines, StateMigration.NONE, PeerLink.NONE);
    }

    public static RaftGroups open(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines,
            GroupWiring wiring)
            throws IOException {
        return open(config, platform, journal, machines, StateMigration.NONE, wiring);
    }

    private static RaftGroups open(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines,
            StateMigration migration,
            GroupWiring wiring)
            throws IOException {
        NodeIdentity identity = NodeIdentity.load(platform, config);
        RaftGroups node = new RaftGroups(config, platform, journal, wiring, identity);
        node.build(config, machines, migration);
        return node;
    }

    private void build(
            RaftGroupsConfig config,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines,
            StateMigration migration)
            throws IOException {
        DirectoryUpgrade upgrade = null;
        if (DirectoryUpgrade.isRequired(identity)) {
            identity = identity.upgraded(config.serviceGroups());
            upgrade = new DirectoryUpgrade(platform.disk(), journal, identity);
            upgrade.deleteLeftovers(identity.groups(config.nodeLocalGroups()));
        }
        GroupFactory factory =
                new GroupFactory(
                        config,
                        platform,
                        journal,
                        wiring,
                        identity,
                        wiring.initialVoters(identity),
                        wiring.newPayloadCache(),
                        scheduler.outbox(),
                        scheduler.commitLinger,
                        scheduler.driverSignal,
                        scheduler.applySignal,
                        new AtomicBoolean());
        Map<Integer, GroupStorage> storage = new TreeMap<>();
        Map<Integer, Journal.ReplayHandler> replays = new HashMap<>();
        for (GroupInfo group : identity.groups(config.nodeLocalGroups())) {
            if (identity.dataResetPending() && group.kind() == GroupKind.DATA) {
                SnapshotStore.deleteAll(platform.disk(), group.id());
            }
            GroupStorage created = factory.newStorage(group.id());
            storage.put(group.id(), created);
            replays.put(group.id(), created.replay());
        }
        ReplayDispatcher replay = new ReplayDispatcher(replays);
        journal.replay(replay);
        if (identity.dataResetPending()) {
            resetDataGroups(storage);
        }
        if (upgrade != null) {
            upgrade.run(storage, factory.initialVoters(), migration);
        }
        // Groups of a kind that only a later release knows are preserved for that release.
        removedGroupIds = replay.unhostedGroups().stream().filter(GroupKind::isKnown).toList();
        for (int removedId : removedGroupIds) {
            SnapshotStore.deleteAll(platform.disk(), removedId);
            journal.release(removedId, journal.end());
        }
        notReady = new CountDownLatch(storage.size());
        Semaphore rebuildPermit = new Semaphore(1);
        for (GroupStorage groupStorage : storage.values()) {
            StateMachineSet groupMachines =
                    new StateMachineSet(machines.apply(GroupInfo.of(groupStorage.id())));
            GroupRunner created = createRunner(factory, groupStorage, groupMachines, rebuildPermit);
            byId.put(groupStorage.id(), created);
            hosted.add(created);
        }
        wiring.link().bulk().setHandler(new SnapshotServer(byId::get, platform.threads()));
        wiring.link().start(identity.nodeId(), identity.clusterId(), new PeerReceiver());
    }

    /// Discards the journal's records of the data groups, which date from before the groups were
    /// moved to other nodes. Durable on return.
    private void resetDataGroups(Map<Integer, GroupStorage> storage) throws IOException {
        storage.forEach(
                (id, groupStorage) -> {
                    if (GroupKind.of(id) == GroupKind.DATA) {
                        groupStorage.reset();
                    }
                });
        journal.flush();
        journal.sync();
        identity = identity.afterDataReset();
        identity.write(platform.disk());
    }

    private GroupRunner createRunner(
            GroupFactory factory,
            GroupStorage storage,
            StateMachineSet machines,
            Semaphore rebuildPermit)
            throws IOException {
        int id = storage.id();
        LocalGroup group = factory.newGroup(storage);
        if (storage.wasDeletedByEarlierRelease()) {
            LOG.warn(
                    "Resetting raft group {}: an earlier release that does not support it was started on this data directory",
                    group.name);
            storage.reset();
        }
        if (identity.bootstraps(id)) {
            storage.bootstrapIfNew(factory.initialVoters());
        }
        if (storage.log().truncateToLatestSnapshot()) {
            storage.payloads().discardReplayed();
        }
        storage.log().onReplayFinished();
        SnapshotListener snapshotListener =
                (snapshot, timeMs) ->
                        runOnDriver(() -> engine(id).onSnapshotWritten(snapshot, timeMs));
        GroupApplier applier = factory.newApplier(group, storage, machines, snapshotListener);
        // Without its manifest a group has no voters and no engine, so startup fails.
        storage.snapshots().latestFor(storage.log().startOffset());
        Throwable unreadable = SnapshotLoadPolicy.restore(applier);
        GroupEngine first = factory.newEngine(group, storage);
        if (unreadable != null) {
            SnapshotLoadPolicy.fence(group, unreadable);
        }
        if (wiring.isStandalone()) {
            // A sole voter becomes the leader immediately, and holds an 8 MiB buffer until it has
            // written its first batch. Doing that here, one group at a time, keeps only one such
            // buffer alive.
            first.tick();
        }
        return new GroupRunner(
                group,
                first,
                applier,
                installer ->
                        new GroupRebuilder(
                                group,
                                factory,
                                machines,
                                applier,
                                snapshotListener,
                                rebuildPermit,
                                (engine, newApplier) -> {
                                    installer.install(engine, newApplier);
                                    scheduler.applySignal.wake();
                                },
                                this::runOnDriver));
    }

    /// Returns the engine of a hosted group.
    public GroupEngine engine(int id) {
        return runner(id).engine();
    }

    List<GroupEngine> engines() {
        return hosted.stream().map(GroupRunner::engine).toList();
    }

    private GroupRunner runner(int id) {
        return Check.present(byId.get(id), "raft group %d has no replica on this node", id);
    }

    private final class PeerReceiver implements PeerLink.Receiver {

        @Override
        public void onFrame(int node, ByteBuffer frame) {
            scheduler.runForOneGroup(
                    () -> {
                        try {
                            RaftFrame read = RaftFrame.decode(frame);
                            GroupRunner runner = byId.get(read.group());
                            if (runner != null) {
                                runner.engine().onFrame(node, read);
                            }
                        } catch (RuntimeException e) {
                            LOG.warn(
                                    "Dropped an unreadable raft frame from {}",
                                    wiring.link().displayName(node),
                                    e);
                        }
                    });
        }

        @Override
        public void onDisconnected(int node) {
            runOnDriver(() -> hosted.forEach(runner -> runner.engine().onDisconnected(node)));
        }

        @Override
        public void onConnectionRefused(int node) {
            runOnDriver(() -> hosted.forEach(runner -> runner.engine().onConnectionRefused(node)));
        }
    }

    void runOnDriver(Runnable task) {
        scheduler.runOnDriver(task);
    }

    /// Sets how long a command may linger while many clients write, so that commands share a sync.
    ///
    /// @param maxDelay zero disables lingering
    public void setCommitDelay(Duration maxDelay) {
        scheduler.commitLinger.setMaxDelay(maxDelay);
    }

    /// Starts the threads.
    public void start() {
        Check.that(!started, "the raft groups are already started");
        started = true;
        scheduler.start();
    }

    /// Returns the payload bytes that this process has relocated to free old journal segments.
    public long relocatedBytes() {
        return scheduler.relocator().relocated();
    }

    /// Pins every file that a restart at this moment would need, until the result is closed. The
    /// journal grows meanwhile. A snapshot that was already in progress may still complete and
    /// replace the previous one. Do not call it on a kernel thread.
    ///
    /// @throws IOException if another backup has pinned them
    public Closeable pinFiles() throws IOException {
        return scheduler.pinFiles();
    }

    /// Whether this node is the only voter of all its groups. Otherwise acknowledged writes may not
    /// have reached it yet, see [#awaitCaughtUp].
    public boolean isStandalone() {
        return !identity.joined() && hosted.stream().allMatch(runner -> runner.group().soleVoter);
    }

    /// Waits until this node has applied every write that any node acknowledged before the call.
    ///
    /// @throws IOException with a message for the operator if a group has no leader
    public void awaitCaughtUp(Duration timeout) throws IOException, InterruptedException {
        CountDownLatch caughtUp = new CountDownLatch(hosted.size());
        AtomicReference<String> readFailure = new AtomicReference<>();
        for (GroupRunner runner : hosted) {
            RaftGroup group = runner.group();
            group.awaitReadable(
                    caughtUp::countDown,
                    reason -> {
                        readFailure.set("raft group %s: %s".formatted(group.name(), reason));
                        caughtUp.countDown();
                    });
        }
        boolean all = caughtUp.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (!all || readFailure.get() != null) {
            throw new IOException(
                    "this node has not caught up with its cluster: "
                            + (all ? readFailure.get() : "timed out while applying the log"));
        }
    }

    /// Gives the data directory of a standalone node a new cluster id. Its content was restored
    /// from a backup, and clients must not mistake its offsets and revisions for later ones. See
    /// [ForceNewCluster] for a node that had peers.
    public static void assignNewClusterId(Platform platform) throws IOException {
        NodeIdentity.read(platform.disk())
                .withNewClusterId(platform, RaftGroupsConfig.DEFAULT.dataGroups())
                .write(platform.disk());
    }

    /// Returns the id that identifies the cluster for the lifetime of its data. Offsets and
    /// revisions are meaningless in another cluster.
    public String clusterId() {
        return identity.clusterId();
    }

    /// Returns this node's raft id, 1 and up.
    public int nodeId() {
        return identity.nodeId();
    }

    /// Returns the groups with a replica on this node, ordered by id.
    public List<RaftGroup> hosted() {
        List<RaftGroup> groups = new ArrayList<>();
        hosted.forEach(runner -> groups.add(runner.group()));
        return groups;
    }

    /// Returns the hosted groups of one kind.
    public List<RaftGroup> hosted(GroupKind kind) {
        return hosted().stream().filter(group -> group.info().kind() == kind).toList();
    }

    /// Returns the ids of groups that no longer have a replica on this node. Domains that keep
    /// files for them must delete those.
    public List<Integer> removedGroupIds() {
        return removedGroupIds;
    }

    public RaftGroup meta() {
        return group(GroupKind.META.id(1));
    }

    /// @param id the id of a group with a replica on this node
    public RaftGroup group(int id) {
        return runner(id).group();
    }

    /// Limits the [FormatLevel] that the groups write. The default is [FormatLevel#NEWEST].
    ///
    /// @param level the level that all nodes of the cluster can read; queried for each proposal
    public void limitFormatLevel(IntSupplier level) {
        hosted.forEach(runner -> runner.group().maxFormatLevel = level);
    }

    /// Multiplies the election and heartbeat timeouts by `factor`.
    public void setTimeoutFactor(int factor) {
        wiring.timeoutFactor = factor;
    }

    /// See [#setTimeoutFactor].
    public int timeoutFactor() {
        return wiring.timeoutFactor;
    }

    /// Runs a short task on the driver thread, to measure how long frames wait for it.
    public void probeDriver(Runnable task) {
        scheduler.runForOneGroup(task);
    }

    /// Sets a group's disk state, which determines how it rejects writes that free no space when
    /// disks are low.
    public void setDiskQuorum(int group, DiskQuorum disks) {
        runner(group).group().proposals.setDiskQuorum(disks);
    }

    /// Whether any group is in the state [DiskQuorum#MAJORITY_IS_LOW].
    public boolean isQuorumDiskLow() {
        return hosted.stream()
                .anyMatch(each -> each.group().proposals.diskQuorum() == DiskQuorum.MAJORITY_IS_LOW);
    }

    /// Returns the error message of the first group that is blocked on data of a later release, or
    /// `null` if there is none.
    public @Nullable String newerFormatError() {
        for (GroupRunner runner : hosted) {
            NewerFormatException newerFormat = runner.group().newerFormat();
            if (newerFormat != null) {
                return "raft group " + runner.group().name + ": " + newerFormat.getMessage();
            }
        }
        return null;
    }

    /// Waits until every hosted group is ready: it has a leader on any node, its committed entries
    /// are applied locally, and all listeners added so far are notified. Does not wait for a
    /// [broken][GroupRunner#isBroken] group. Returns false on timeout, or if a group [requires a
    /// later release][#newerFormatError].
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        long end = platform.clock().nanoTime() + timeout.toNanos();
        while (!notReady.await(READY_POLL_NANOS, TimeUnit.NANOSECONDS)) {
            if (newerFormatError() != null || platform.clock().nanoTime() - end >= 0) {
                return false;
            }
        }
        // Listeners are notified on the apply thread in order, so these tasks run after them.
        CountDownLatch notified = new CountDownLatch(hosted.size());
        for (GroupRunner runner : hosted) {
            Runnable dropped = runner.isBroken() ? notified::countDown : () -> {};
            runner.group().execute(notified::countDown, dropped);
        }
        return notified.await(end - platform.clock().nanoTime(), TimeUnit.NANOSECONDS);
    }

    /// Returns the id that identifies this data directory for its lifetime, also in voter sets.
    public String directoryId() {
        return identity.directoryId().toString();
    }

    /// Whether this data directory bootstrapped its cluster, rather than joining it.
    public boolean hasBootstrapped() {
        return !identity.joined();
    }

    /// Adds replicas of the data groups to a data directory that has none. They exist after the
    /// next [#open], start empty, and replicate from the other nodes.
    ///
    /// @param groups the cluster's number of data groups
    public void addDataReplicas(int groups) throws IOException {
        Check.that(
                hosted(GroupKind.DATA).isEmpty(),
                "this node already has replicas of the data groups");
        identity.withDataGroups(groups).write(platform.disk());
    }

    /// Removes the replicas of the data groups: the next [#open] omits them and deletes their data.
    /// Other nodes must have all of it.
    ///
    /// @return false if nothing was done because this node may still be a voter
    public boolean removeDataReplicas() throws IOException {
        for (RaftGroup group : hosted(GroupKind.DATA)) {
            RaftGroup.GroupStatus now = group.status();
            if (now.leader() < 0 || now.voters().contains(nodeId())) {
                return false;
            }
        }
        identity.withDataGroups(0).write(platform.disk());
        return true;
    }

    /// Returns the other nodes whose replicas keep up with a group that this node leads.
    public Set<Integer> followers(int group) {
        Set<Integer> active = new TreeSet<>();
        long now = platform.clock().nanoTime();
        runner(group)
                .group()
                .fetchedAt
                .forEach(
                        (node, at) -> {
                            if (now - at < FOLLOWER_TIMEOUT_NANOS) {
                                active.add(node);
                            }
                        });
        return active;
    }

    /// Promotes an observer of a group to a voter. Call on the leader. Completes when the node has
    /// caught up, after at most ten seconds.
    ///
    /// @param directory the node's [#directoryId()]
    /// @return an empty string on success, else the name of the error; a retry is safe
    public CompletableFuture<String> addVoter(int group, int node, String directory) {
        return runOnLeader(
                group, engine -> engine.membership().addVoter(node, Uuid.fromString(directory)));
    }

    /// Demotes a voter to an observer; the reverse of [#addVoter].
    public CompletableFuture<String> removeVoter(int group, int node, String directory) {
        return runOnLeader(
                group, engine -> engine.membership().removeVoter(node, Uuid.fromString(directory)));
    }

    private CompletableFuture<String> runOnLeader(
            int id, Function<GroupEngine, CompletableFuture<String>> task) {
        CompletableFuture<String> result = new CompletableFuture<>();
        runOnDriver(
                () -> {
                    GroupEngine engine = engine(id);
                    if (engine.group().leaderTerm < 0) {
                        result.complete("NOT_LEADER");
                        return;
                    }
                    task.apply(engine)
                            .whenComplete(
                                    (error, failure) ->
                                            result.complete(
                                                    failure == null ? error : failure.toString()));
                });
        return result;
    }

    /// Transfers the leadership of a group if this node has it. Proposals submitted meanwhile are
    /// briefly delayed.
    ///
    /// @param successor the preferred next leader, or -1 for the voter with the longest log
    public void resign(int group, int successor) {
        runOnDriver(() -> engine(group).membership().resign(successor));
    }

    /// Transfers the leadership of every group that has other voters, and waits for the new
    /// leaders, so that a planned stop causes no outage.
    ///
    /// @return false if a group had no other leader within `timeout`
    public boolean resignAll(Duration timeout) throws InterruptedException {
        List<LocalGroup> led = new ArrayList<>();
        for (GroupRunner runner : hosted) {
            LocalGroup group = runner.group();
            if (group.leaderTerm >= 0 && !group.soleVoter && !group.isFenced()) {
                led.add(group);
                resign(group.id, -1);
            }
        }
        long end = platform.clock().nanoTime() + timeout.toNanos();
        while (led.stream().anyMatch(group -> group.leader < 0 || group.leader == group.nodeId)) {
            if (platform.clock().nanoTime() - end >= 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return true;
    }

    /// Returns the digests of a group's state machines at one offset, in machine number order.
    public CompletableFuture<List<Long>> digests(int id) {
        CompletableFuture<List<Long>> result = new CompletableFuture<>();
        runner(id)
                .group()
                .whenApplied(
                        -1,
                        () -> result.complete(runner(id).applier().digests()),
                        reason -> result.completeExceptionally(new IllegalStateException(reason)));
        return result;
    }

    /// Stops the threads in order. In-flight proposals complete as unknown. The caller closes the
    /// journal.
    @Override
    public void close() {
        hosted.forEach(runner -> runner.group().stopping = true);
        if (started) {
            scheduler.stop();
        }
        scheduler.commitLinger.close();
        hosted.forEach(runner -> runner.rebuilder().close());
        hosted.forEach(runner -> runner.applier().close());
        hosted.forEach(runner -> runner.group().close());
    }
}
