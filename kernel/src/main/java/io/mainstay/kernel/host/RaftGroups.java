package io.mainstay.kernel.host;

import io.mainstay.common.Check;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.DiskQuorum;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.NewerFormatException;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.RaftLatencies;
import io.mainstay.kernel.group.ReplicaListener;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.engine.GroupEngine;
import io.mainstay.kernel.group.engine.GroupLoader;
import io.mainstay.kernel.group.engine.GroupRunner;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.engine.HostedGroups;
import io.mainstay.kernel.group.engine.QuorumAdmin;
import io.mainstay.kernel.group.engine.QuorumLostException;
import io.mainstay.kernel.group.engine.RaftScheduler;
import io.mainstay.kernel.group.engine.RaftSchedulerPool;
import io.mainstay.kernel.group.engine.ReplicaChanger;
import io.mainstay.kernel.group.engine.SnapshotLoadPolicy;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.proposal.CommitLinger;
import io.mainstay.kernel.group.sealing.SegmentMaintenance;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;

/// Opens, runs and administers all raft groups of this node, which share one journal. A
/// [RaftSchedulerPool] has their threads.
public final class RaftGroups implements AutoCloseable {

    /// Interval at which [#awaitReady] checks whether startup can still succeed.
    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// See [#setCommitDelay].
    public static final Duration DEFAULT_COMMIT_DELAY = CommitLinger.DEFAULT_MAX_DELAY;

    private final Platform platform;
    public final RaftSchedulerPool schedulers;

    /// The scheduler of the control shard.
    public final RaftScheduler scheduler;

    private final GroupWiring wiring;

    private final HostedGroups hosted;
    private final QuorumAdmin quorums;
    private final NodeIdentity identity;
    private final List<Integer> removedGroupIds;
    private final ReplicaChanger changer;

    /// Counts down when a hosted group first becomes ready.
    private volatile CountDownLatch notReady = new CountDownLatch(0);

    private boolean started;

    private RaftGroups(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines,
            StateMigration migration,
            GroupWiring wiring)
            throws IOException {
        NodeIdentity stored = NodeIdentity.load(platform, config);
        this.platform = platform;
        this.wiring = wiring;
        this.hosted = new HostedGroups(wiring.shards());
        this.schedulers =
                new RaftSchedulerPool(
                        config, platform, journal, wiring, hosted, () -> notReady.countDown());
        this.scheduler = schedulers.all().getFirst();
        this.quorums = new QuorumAdmin(hosted, schedulers, platform.clock());
        GroupLoader.Result loaded =
                new GroupLoader(config, platform, journal, wiring, schedulers, hosted, stored)
                        .load(machines, migration);
        this.identity = loaded.identity();
        this.removedGroupIds = loaded.removedGroupIds();
        this.changer = loaded.changer();
        this.notReady = new CountDownLatch(hosted.all().size());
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

    /// Returns the cluster's number of data groups, or 0 if an existing data directory has no
    /// replica of any.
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
    /// @param machines creates the state machines of a hosted group; called for each new replica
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
        return new RaftGroups(
                config,
                platform,
                journal,
                machines,
                migration,
                new GroupWiring(link, platform.memory()));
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
        return new RaftGroups(config, platform, journal, machines, StateMigration.NONE, wiring);
    }

    /// Returns the engine of a hosted group.
    public GroupEngine engine(int id) {
        return hosted.get(id).engine();
    }

    /// Returns the engines of all hosted groups.
    public List<GroupEngine> engines() {
        return hosted.all().stream().map(GroupRunner::engine).toList();
    }

    /// Runs a task on the driver thread of a group.
    public void runOnDriver(int group, Runnable task) {
        schedulers.of(group).runOnDriver(task);
    }

    /// Sets how long a command may linger while many clients write, so that commands share a sync.
    ///
    /// @param maxDelay zero disables lingering
    public void setCommitDelay(Duration maxDelay) {
        schedulers.setCommitDelay(maxDelay);
    }

    /// Starts the threads.
    public void start() {
        Check.that(!started, "the raft groups are already started");
        started = true;
        schedulers.start();
    }

    /// Completes with the name of a group whose leader's snapshot does not fit in the heap beside its
    /// old state. The group is fenced, and loads that snapshot at the next start.
    public CompletableFuture<String> restartRequested() {
        return wiring.restartRequested;
    }

    public RaftLatencies latencies() {
        return wiring.latencies();
    }

    /// Returns the sealed segments, which are unused until they are enabled.
    public SegmentMaintenance segments() {
        return schedulers.segments();
    }

    /// Pins every file that a restart at this moment would need, until the result is closed. The
    /// journal grows meanwhile. A snapshot that was already in progress may still complete and
    /// replace the previous one. Do not call it on a kernel thread.
    ///
    /// @throws IOException if a replica change is in progress
    public Closeable pinFiles() throws IOException {
        return schedulers.pinFiles();
    }

    /// Keeps each group's log from an offset on, even if a snapshot covers it.
    ///
    /// @param byGroup called on the driver thread; `Long.MAX_VALUE` holds nothing
    public void holdLogs(IntToLongFunction byGroup) {
        wiring.heldFrom = byGroup;
    }

    /// See [#holdLogs].
    public long heldFrom(int group) {
        return wiring.heldFrom.applyAsLong(group);
    }

    /// Stops appending proposals for as long as the node runs, so that it acknowledges no later write.
    public void freeze() {
        wiring.isFrozen = true;
    }

    public boolean isFrozen() {
        return wiring.isFrozen;
    }

    /// Returns the log of a replica, for reading on any thread; null if it is absent or fenced.
    public @Nullable JournalRaftLog findLog(int id) {
        GroupRunner runner = hosted.find(id);
        return runner == null || runner.group().isFenced() ? null : runner.group().log();
    }

    /// Whether this node is the only voter of all its groups. Otherwise acknowledged writes may not
    /// have reached it yet, see [#awaitCaughtUp].
    public boolean isStandalone() {
        return !identity.joined()
                && hosted.all().stream().allMatch(runner -> !runner.group().isReplicated());
    }

    /// Waits until this node has applied every write that any node acknowledged before the call.
    ///
    /// @throws IOException with a message for the operator if a group has no leader
    public void awaitCaughtUp(Duration timeout) throws IOException, InterruptedException {
        awaitCaughtUp(hosted(), timeout);
    }

    /// Like [#awaitCaughtUp(Duration)], for some replicas.
    public static void awaitCaughtUp(List<RaftGroup> groups, Duration timeout)
            throws IOException, InterruptedException {
        CountDownLatch caughtUp = new CountDownLatch(groups.size());
        AtomicReference<String> readFailure = new AtomicReference<>();
        for (RaftGroup group : groups) {
            group.awaitReadable(
                    () -> {
                        if (group.isOutOfSpace()) {
                            readFailure.set("the disk has no room for raft group " + group.name());
                        }
                        caughtUp.countDown();
                    },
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

    /// Fails if a group's snapshot could not be loaded: a backup of the node would be incomplete.
    public void requireLoaded() throws IOException {
        SnapshotLoadPolicy.requireLoaded(hosted());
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
        hosted.all().forEach(runner -> groups.add(runner.group()));
        return groups;
    }

    /// Returns the hosted groups of one kind.
    public List<RaftGroup> hosted(GroupKind kind) {
        return hosted().stream().filter(group -> group.info().kind() == kind).toList();
    }

    /// Returns the local replicas of the [placed][GroupKind#isPlaced] groups.
    public List<RaftGroup> hostedPlaced() {
        return hosted().stream().filter(group -> group.info().isPlaced()).toList();
    }

    /// Returns the ids of groups that had left data but no replica on this node when it started.
    /// Domains that keep files for them must delete those.
    public List<Integer> removedGroupIds() {
        return removedGroupIds;
    }

    public RaftGroup meta() {
        return group(GroupKind.META.id(1));
    }

    /// Returns null if the group has no replica on this node.
    public @Nullable RaftGroup find(int id) {
        GroupRunner runner = hosted.find(id);
        return runner == null ? null : runner.group();
    }

    /// @param id the id of a group with a replica on this node
    public RaftGroup group(int id) {
        return hosted.get(id).group();
    }

    /// Limits the [io.mainstay.kernel.group.FormatLevel] that the groups write. The default is the
    /// newest.
    ///
    /// @param level the level that all nodes of the cluster can read; queried for each proposal
    public void limitFormatLevel(IntSupplier level) {
        hosted.limitFormatLevel(level);
    }

    /// Multiplies the election and heartbeat timeouts by `factor`.
    public void setTimeoutFactor(int factor) {
        wiring.timeoutFactor = factor;
    }

    /// See [#setTimeoutFactor].
    public int timeoutFactor() {
        return wiring.timeoutFactor;
    }

    /// Runs a short task once all drivers have run, to measure how long frames wait for the slowest.
    public void probeDriver(Runnable task) {
        schedulers.runAfterAllDrivers(task);
    }

    /// Sets a group's disk state, which determines how it rejects writes that free no space when
    /// disks are low.
    public void setDiskQuorum(int group, DiskQuorum disks) {
        GroupRunner runner = hosted.find(group);
        if (runner != null) {
            runner.group().proposals.setDiskQuorum(disks);
        }
    }

    /// Makes a group reject the proposals that store messages.
    ///
    /// @param reason the error message for clients, or `null` to accept them again
    public void setMessageRejection(int group, @Nullable String reason) {
        GroupRunner runner = hosted.find(group);
        if (runner != null) {
            runner.group().proposals.setMessageRejection(reason);
        }
    }

    /// Whether any group is in the state [DiskQuorum#MAJORITY_IS_LOW].
    public boolean isQuorumDiskLow() {
        return hosted.all().stream()
                .anyMatch(
                        each -> each.group().proposals.diskQuorum() == DiskQuorum.MAJORITY_IS_LOW);
    }

    /// Returns the error message of the first group that is blocked on data of a later release, or
    /// `null` if there is none.
    public @Nullable String newerFormatError() {
        for (GroupRunner runner : hosted.all()) {
            NewerFormatException newerFormat = runner.group().newerFormat();
            if (newerFormat != null) {
                return "raft group " + runner.group().name() + ": " + newerFormat.getMessage();
            }
        }
        return null;
    }

    /// Waits until every hosted group is ready: it has a leader on any node, its committed entries
    /// are applied locally, and all listeners added so far are notified. Does not wait for a
    /// [broken][GroupRunner#isBroken] group. Returns false on timeout, or if a group [requires a
    /// later release][#newerFormatError].
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return awaitReady(timeout, _ -> true);
    }

    /// Like [#awaitReady(Duration)], for some of the groups.
    public boolean awaitReady(Duration timeout, Predicate<RaftGroup> isRequired)
            throws InterruptedException {
        long end = platform.clock().nanoTime() + timeout.toNanos();
        while (!notReady.await(READY_POLL_NANOS, TimeUnit.NANOSECONDS)
                && hosted.all().stream()
                        .anyMatch(
                                runner ->
                                        !runner.hasBeenReady()
                                                && (isRequired.test(runner.group())
                                                        || runner.group().newerFormat() != null))) {
            if (newerFormatError() != null || platform.clock().nanoTime() - end >= 0) {
                return false;
            }
        }
        // Listeners are notified on the apply thread in order, so these tasks run after them.
        CountDownLatch notified = new CountDownLatch(hosted.all().size());
        for (GroupRunner runner : hosted.all()) {
            Runnable dropped =
                    runner.isBroken() || !isRequired.test(runner.group())
                            ? notified::countDown
                            : () -> {};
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

    /// Notifies the listener of each replica that this node has, and then of each that it gains or
    /// loses.
    public void addReplicaListener(ReplicaListener listener) {
        changer.addListener(listener);
    }

    /// Creates empty replicas of data groups that exist on other nodes. They replicate as observers
    /// until a leader [promotes][#addVoter] them. Call after [#awaitReady].
    ///
    /// @param dataGroups the cluster's number of data groups
    /// @return true once they are durable and the listeners are notified; false if the node had all
    ///     of them already. Fails during a backup or another change; a retry is safe
    public CompletableFuture<Boolean> addReplicas(Set<Integer> groups, int dataGroups) {
        return changer.add(groups, dataGroups, false);
    }

    /// Like [#addReplicas], for new groups with this node as their sole voter. The caller ensures that
    /// no node has ever had a replica of them.
    public CompletableFuture<Boolean> bootstrapGroups(Set<Integer> groups, int dataGroups) {
        return changer.add(groups, dataGroups, true);
    }

    /// Like [#addReplicas], for the keyspace group.
    ///
    /// @param initialVoters the data directory id of each initial voter by node, if this node is one of
    ///     them; else empty
    public CompletableFuture<Boolean> addKeyspaceReplica(Map<Integer, String> initialVoters) {
        return changer.addKeyspace(initialVoters);
    }

    /// Whether all [listeners][#addReplicaListener] have been notified of the replica.
    public boolean isAnnounced(RaftGroup replica) {
        return changer.isAnnounced(replica);
    }

    /// Sets the nodes that a replica without a leader asks for one. Without any, it asks all peers.
    ///
    /// @param byGroup called on the driver thread
    public void setReplicaHints(IntFunction<List<Integer>> byGroup) {
        wiring.replicaHints = byGroup;
    }

    /// Stops the replicas of data groups and deletes their data.
    ///
    /// No leader should be promoting them meanwhile. Such a voter is lost: the group needs a
    /// majority without it, and its leader removes it once this node has a new replica.
    ///
    /// @return false if nothing was done, because this node has none of them or may still be a
    ///     voter in one. Fails during a backup or another change; a retry is safe
    public CompletableFuture<Boolean> removeReplicas(Set<Integer> groups) {
        return changer.remove(groups, false);
    }

    /// Like [#removeReplicas], also for a replica that has missed its removal from the voters. The
    /// caller ensures that it is no voter and does not become one.
    public CompletableFuture<Boolean> discardReplicas(Set<Integer> groups) {
        return changer.remove(groups, true);
    }

    /// Rebuilds a replica with itself as the only voter, which commits its whole log. The caller
    /// ensures that no other replica can ever lead. Has no effect if the node stops first.
    public void forceSoleVoter(int group) {
        if (hosted.find(group) instanceof GroupRunner runner) {
            runner.group().fence("its quorum", new QuorumLostException());
        }
    }

    /// Returns the other nodes whose replicas keep up with a group that this node leads.
    public Set<Integer> followers(int group) {
        return quorums.followers(group);
    }

    /// Promotes an observer of a group to a voter. Call on the leader. Completes when the node has
    /// caught up, after at most ten seconds.
    ///
    /// @param directory the node's [#directoryId()]
    /// @return an empty string on success, else the name of the error; a retry is safe
    public CompletableFuture<String> addVoter(int group, int node, String directory) {
        return changeVoter(group, QuorumAdmin.ANY_TERM, node, directory, true);
    }

    /// Demotes a voter to an observer; the reverse of [#addVoter].
    public CompletableFuture<String> removeVoter(int group, int node, String directory) {
        return changeVoter(group, QuorumAdmin.ANY_TERM, node, directory, false);
    }

    /// Like [#addVoter] or [#removeVoter], but only if this node leads the group in that term.
    public CompletableFuture<String> changeVoter(
            int group, int term, int node, String directory, boolean add) {
        return quorums.changeVoter(group, term, node, directory, add);
    }

    /// Returns the sorted voters of a group that this node leads in that term; none if it does not, or
    /// if the latest voter change is not committed.
    public CompletableFuture<List<Integer>> committedVoters(int group, int term) {
        return quorums.committedVoters(group, term);
    }

    /// Transfers the leadership of a group if this node has it. Proposals submitted meanwhile are
    /// briefly delayed.
    ///
    /// @param successor the preferred next leader, or -1 for the voter with the longest log
    public void resign(int group, int successor) {
        quorums.resign(group, successor);
    }

    /// Transfers the leadership of every group that has other voters, and waits for the new
    /// leaders, so that a planned stop causes no outage.
    ///
    /// @return false if a group had no other leader within `timeout`
    public boolean resignAll(Duration timeout) throws InterruptedException {
        return quorums.resignAll(timeout);
    }

    /// Returns the digests of a group's state machines at one offset, in machine number order.
    public CompletableFuture<List<Long>> digests(int id) {
        CompletableFuture<List<Long>> result = new CompletableFuture<>();
        hosted.get(id)
                .group()
                .whenApplied(
                        -1,
                        () -> result.complete(hosted.get(id).applier().digests()),
                        reason -> result.completeExceptionally(new IllegalStateException(reason)));
        return result;
    }

    /// Stops the threads in order. In-flight proposals complete as unknown. The caller closes the
    /// journal.
    @Override
    public void close() {
        hosted.all().forEach(runner -> runner.group().onStopping());
        if (started) {
            schedulers.stop();
        }
        changer.close();
        schedulers.all().forEach(each -> each.commitLinger.close());
        hosted.all().forEach(runner -> runner.rebuilder().close());
        hosted.all().forEach(runner -> runner.applier().close());
        segments().stores().close();
        hosted.all().forEach(runner -> runner.group().close());
    }
}
