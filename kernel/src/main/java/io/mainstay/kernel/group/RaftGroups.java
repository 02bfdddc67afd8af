package io.mainstay.kernel.group;

import io.mainstay.common.Check;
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

/// All raft groups of this node: one driver thread runs their engines over the one journal, one
/// thread syncs it, one applies, one makes its next files ready ([RaftScheduler]). A
/// [PayloadRelocator] keeps the journal short.
public final class RaftGroups implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftGroups.class);

    /// How often somebody who waits for the start looks whether it can succeed.
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// A member that did not ask for the log for so long is away, or takes a snapshot.
    private static final long FOLLOWER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// See [#setCommitDelay].
    public static final Duration DEFAULT_COMMIT_DELAY = Duration.ofMillis(1);

    private final Platform platform;
    private final Journal journal;
    final RaftScheduler scheduler;
    private final GroupWiring wiring;

    /// Groups with a member here, in the order of their ids.
    private final List<GroupRunner> hosted = new CopyOnWriteArrayList<>();

    private final Map<Integer, GroupRunner> byId = new ConcurrentHashMap<>();

    /// Goes down with each hosted group that is served for the first time.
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
                new RaftScheduler(config, platform, journal, wiring, hosted, () -> notReady.countDown());
    }

    /// How many groups hold queues in a data directory: as many as it was made with, `configured` in a new one. Nothing is changed.
    ///
    /// @throws IOException if another number than the usual one is configured for a directory that has its own, or that cannot be read
    public static int dataGroups(Disk disk, int configured) throws IOException {
        return NodeIdentity.dataGroups(disk, configured);
    }

    /// Whether the data directory founded a cluster of its own, and is none that joined another one.
    ///
    /// @return null if nothing has begun there yet
    public static @Nullable Boolean hasBootstrapped(Platform platform) throws IOException {
        return NodeIdentity.exists(platform.disk())
                ? !NodeIdentity.read(platform.disk()).joined()
                : null;
    }

    /// How many groups with queues have a member in a data directory that is there.
    public static int dataGroups(Disk disk) throws IOException {
        return NodeIdentity.read(disk).dataGroups();
    }

    /// For a data directory that is to join a cluster, see [RaftGroupsConfig.JoinInfo].
    public static String newDirectoryId(Platform platform) {
        return NodeIdentity.randomUuid(platform).toString();
    }

    /// Replays the journal, restores the machines from their snapshots and makes the engines;
    /// nothing runs yet.
    ///
    /// @param machines the state machines of each group that has a member here, asked once for each
    /// @param migration what an earlier release kept in other groups
    /// @param link to other nodes, if there are any
    /// @throws IOException if the journal or a snapshot is damaged: the message says where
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

    /// Opens a directory of the present format, or makes one.
    public static RaftGroups open(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines)
            throws IOException {
        return open(config, platform, journal, machines, StateMigration.NONE, PeerLink.NONE);
    }

    static RaftGroups open(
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
            if (identity.dataResetPending() && group.kind() == GroupKind.QUEUES) {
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
        // Those of a kind that only a later release knows are kept for it.
        removedGroupIds = replay.unhostedGroups().stream().filter(GroupKind::isKnown).toList();
        for (int removedId : removedGroupIds) {
            SnapshotStore.deleteAll(platform.disk(), removedId);
            journal.release(removedId, journal.end());
        }
        notReady = new CountDownLatch(storage.size());
        Semaphore rebuildPermit = new Semaphore(1);
        for (GroupStorage groupStorage : storage.values()) {
            StateMachineSet groupMachines = new StateMachineSet(machines.apply(GroupInfo.of(groupStorage.id())));
            GroupRunner created = createRunner(factory, groupStorage, groupMachines, rebuildPermit);
            byId.put(groupStorage.id(), created);
            hosted.add(created);
        }
        wiring.link().bulk().setHandler(new SnapshotServer(byId::get, platform.threads()));
        wiring.link().start(identity.nodeId(), identity.clusterId(), new PeerReceiver());
    }

    /// What the journal has of groups with queues is from a time before others took them over. Durable on return.
    private void resetDataGroups(Map<Integer, GroupStorage> storage) throws IOException {
        storage.forEach(
                (id, groupStorage) -> {
                    if (GroupKind.of(id) == GroupKind.QUEUES) {
                        groupStorage.reset();
                    }
                });
        journal.flush();
        journal.sync();
        identity = identity.afterDataReset();
        identity.write(platform.disk());
    }

    private GroupRunner createRunner(
            GroupFactory factory, GroupStorage storage, StateMachineSet machines, Semaphore rebuildPermit)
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
        GroupApplier.SnapshotListener snapshotListener =
                (snapshot, timeMs) -> runOnDriver(() -> engine(id).onSnapshotWritten(snapshot, timeMs));
        GroupApplier applier = factory.newApplier(group, storage, machines, snapshotListener);
        // Without its manifest a group has no voters and no engine: that ends the start.
        storage.snapshots().latestFor(storage.log().startOffset());
        Throwable unreadable = SnapshotLoadPolicy.restore(applier);
        GroupEngine first = factory.newEngine(group, storage);
        if (unreadable != null) {
            SnapshotLoadPolicy.fence(group, unreadable);
        }
        if (wiring.isStandalone()) {
            // A lone voter leads at once, and holds a buffer of 8 MiB until it has written that:
            // one after the other they share it.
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

    /// Of a group with a member here.
    GroupEngine engine(int id) {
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

    /// Says how long a command may wait for others while many clients write, so that they share a
    /// sync.
    ///
    /// @param timeout zero: none waits
    public void setCommitDelay(Duration maxDelay) { scheduler.commitLinger.setMaxDelay(maxDelay); }

    /// Starts the threads.
    public void start() {
        Check.that(!started, "the raft groups are already started");
        started = true;
        scheduler.start();
    }

    /// Bytes of bodies that this process wrote again to free old segments of the journal.
    public long relocatedBytes() {
        return scheduler.relocator().relocated();
    }

    /// Keeps every file that a start at this moment would need, until the answer is closed; meanwhile the journal grows. A snapshot that was under way may still come
    /// and take the place of the one before it. Any thread but the kernel's own.
    ///
    /// @throws IOException if somebody keeps them already
    public Closeable pinFiles() throws IOException {
        return scheduler.filePin().pin();
    }

    /// Whether other nodes vote in groups that have a member here: what was answered may not have
    /// come here yet, see [#awaitCaughtUp].
    public boolean isStandalone() {
        return !identity.joined() && hosted.stream().allMatch(runner -> runner.group().soleVoter);
    }

    /// Waits until this node has everything that any node had answered before the call.
    ///
    /// @throws IOException with a sentence for people if a group has no leader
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

    /// Makes the data directory of a node that was alone one of another cluster: what is in it
    /// comes from a backup, and clients must not take its offsets and revisions for later ones. See
    /// [ForceNewCluster] for one that was not alone.
    public static void assignNewClusterId(Platform platform) throws IOException {
        NodeIdentity.read(platform.disk())
                .withNewClusterId(platform, RaftGroupsConfig.DEFAULT.dataGroups())
                .write(platform.disk());
    }

    /// Names the cluster for as long as its data lives: offsets and revisions mean nothing in another one.
    public String clusterId() {
        return identity.clusterId();
    }

    /// This node's id among voters, 1 and up.
    public int nodeId() {
        return identity.nodeId();
    }

    /// The groups with a member on this node, in the order of their ids.
    public List<RaftGroup> hosted() {
        List<RaftGroup> groups = new ArrayList<>();
        hosted.forEach(runner -> groups.add(runner.group()));
        return groups;
    }

    /// Those of one kind.
    public List<RaftGroup> hosted(GroupKind kind) {
        return hosted().stream().filter(group -> group.info().kind() == kind).toList();
    }

    /// Ids of groups that had a member on this node and have none any more: whoever keeps files of them deletes those.
    public List<Integer> removedGroupIds() {
        return removedGroupIds;
    }

    public RaftGroup meta() {
        return group(GroupKind.META.id(1));
    }

    /// @param id of a group with a member on this node
    public RaftGroup group(int id) {
        return runner(id).group();
    }

    /// Lets no group write above a [FormatLevel]; without it they write up to [FormatLevel#NEWEST].
    ///
    /// @param level what all members of the cluster can read; asked with each proposal
    public void limitFormatLevel(IntSupplier level) {
        hosted.forEach(runner -> runner.group().maxFormatLevel = level);
    }

    /// Makes the timeouts of elections and heartbeats so many times as long as usual.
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

    /// Tells a group how to reject writes that free no space when disks are low.
    public void setDiskQuorum(int group, DiskQuorum disks) {
        runner(group).group().diskQuorum = disks;
    }

    /// Whether any group is in the state [DiskQuorum#MAJORITY_IS_LOW].
    public boolean isQuorumDiskLow() {
        return hosted.stream().anyMatch(each -> each.group().diskQuorum == DiskQuorum.MAJORITY_IS_LOW);
    }

    /// The first group that cannot go on because a later release wrote to it; `null` if all can.
    public @Nullable String newerFormatError() {
        for (GroupRunner runner : hosted) {
            NewerFormatException newerFormat = runner.group().newerFormat();
            if (newerFormat != null) {
                return "raft group " + runner.group().name + ": " + newerFormat.getMessage();
            }
        }
        return null;
    }

    /// Waits until every group with a member here is served: it has a leader, on this node or
    /// another, whose committed entries are applied here, and every listener that was added before
    /// knows it. A [broken][GroupRunner#isBroken] group is not waited for. False if that took
    /// longer, or a group [waits for a later release][#newerFormatError].
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        long end = platform.clock().nanoTime() + timeout.toNanos();
        while (!notReady.await(READY_POLL_NANOS, TimeUnit.NANOSECONDS)) {
            if (newerFormatError() != null || platform.clock().nanoTime() - end >= 0) {
                return false;
            }
        }
        // Listeners are told on the apply thread, in the order in which they came.
        CountDownLatch notified = new CountDownLatch(hosted.size());
        for (GroupRunner runner : hosted) {
            Runnable dropped = runner.isBroken() ? notified::countDown : () -> {};
            runner.group().execute(notified::countDown, dropped);
        }
        return notified.await(end - platform.clock().nanoTime(), TimeUnit.NANOSECONDS);
    }

    /// Names this data directory for as long as it lives, in voter sets too.
    public String directoryId() {
        return identity.directoryId().toString();
    }

    /// Whether this data directory founded its cluster, rather than joined it.
    public boolean hasBootstrapped() {
        return !identity.joined();
    }

    /// Gives this data directory members of the groups that hold queues, which it has not. They are there after the next [#open], empty, and get what the others have.
    ///
    /// @param groups how many the cluster has
    public void addDataReplicas(int groups) throws IOException {
        Check.that(hosted(GroupKind.QUEUES).isEmpty(), "this node already has replicas of the data groups");
        identity.withDataGroups(groups).write(platform.disk());
    }

    /// The reverse: the next [#open] has no members of these groups, and deletes what they had. Others must have all of it.
    ///
    /// @return false: nothing was done, since a vote of this node may still count
    public boolean removeDataReplicas() throws IOException {
        for (RaftGroup group : hosted(GroupKind.QUEUES)) {
            RaftGroup.GroupStatus now = group.status();
            if (now.leader() < 0 || now.voters().contains(nodeId())) {
                return false;
            }
        }
        identity.withDataGroups(0).write(platform.disk());
        return true;
    }

    /// The other nodes whose members of a group that is led here keep up with it.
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

    /// Makes a member that observes a group a voter of it. Asked where the group is led; takes until the node has caught up, ten seconds at most.
    ///
    /// @param directory the node's [#directoryId()]
    /// @return empty if it is one now, else a word that says why not; asking again is safe
    public CompletableFuture<String> addVoter(int group, int node, String directory) {
        return runOnLeader(group, engine -> engine.membership().addVoter(node, Uuid.fromString(directory)));
    }

    /// The reverse of [#addVoter]; the node goes on as an observer.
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

    /// Hands the leadership of a group over, if this node has it. What is submitted meanwhile waits a moment.
    ///
    /// @param successor a voter that is to lead, or -1 for whoever has most of the log
    public void resign(int group, int successor) {
        runOnDriver(() -> engine(group).membership().resign(successor));
    }

    /// Hands over every group that others can lead, and waits until they do: a planned stop is no
    /// fault.
    ///
    /// @return false if some of them had no other leader after `timeout`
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

    /// Digests of the machines of a group at one moment, in order of machine number.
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

    /// Ends the threads in order; what is under way and was not answered is answered as unknown. The journal is the caller's to close.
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
