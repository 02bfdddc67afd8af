package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.log.ReplayDispatcher;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.group.snapshot.SnapshotListener;
import io.mainstay.kernel.group.snapshot.SnapshotServer;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// Loads a node's raft groups at startup: upgrades the data directory if necessary, replays the
/// journal, restores the state machines and creates the engines. Starts no thread.
public final class GroupLoader {

    private static final Logger LOG = LoggerFactory.getLogger(GroupLoader.class);

    private final RaftGroupsConfig config;
    private final Platform platform;
    private final Journal journal;
    private final GroupWiring wiring;
    private final RaftSchedulerPool schedulers;
    private final HostedGroups hosted;
    private NodeIdentity identity;

    /// Shared by all groups, see [GroupRebuilder].
    private final Semaphore rebuildPermit = new Semaphore(1);

    /// @param identity the directory's identity, which an upgrade or a reset may have changed
    /// @param removedGroupIds the groups that no longer have a replica on this node
    /// @param changer adds and removes replicas from now on
    public record Result(
            NodeIdentity identity, List<Integer> removedGroupIds, ReplicaChanger changer) {}

    /// @param hosted receives the loaded groups
    public GroupLoader(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            GroupWiring wiring,
            RaftSchedulerPool schedulers,
            HostedGroups hosted,
            NodeIdentity identity) {
        this.config = config;
        this.platform = platform;
        this.journal = journal;
        this.wiring = wiring;
        this.schedulers = schedulers;
        this.hosted = hosted;
        this.identity = identity;
    }

    /// Loads every group that the directory hosts, and connects the groups to the peer link. Call
    /// once.
    ///
    /// @param machines creates the state machines of a hosted group; called once per group
    /// @param migration migrates state that an earlier release kept in other groups
    /// @throws IOException if the journal or a snapshot is corrupt
    public Result load(
            Function<GroupInfo, List<StateMachine<?, ?>>> machines, StateMigration migration)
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
                        schedulers,
                        new AtomicBoolean());
        Map<Integer, GroupStorage> storage = new TreeMap<>();
        Map<Integer, Journal.ReplayHandler> replays = new HashMap<>();
        for (GroupInfo group : identity.groups(config.nodeLocalGroups())) {
            if (identity.dataResetPending() && group.kind() == GroupKind.DATA) {
                SnapshotStore.deleteAll(platform.disk(), group.id());
                schedulers.segments().stores().delete(group.id());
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
        List<Integer> removedGroupIds =
                replay.unhostedGroups().stream().filter(GroupKind::isKnown).toList();
        for (int removedId : removedGroupIds) {
            SnapshotStore.deleteAll(platform.disk(), removedId);
            schedulers.segments().stores().delete(removedId);
            journal.release(removedId, journal.end());
        }
        for (GroupStorage groupStorage : storage.values()) {
            StateMachineSet groupMachines =
                    new StateMachineSet(machines.apply(GroupInfo.of(groupStorage.id())));
            hosted.add(List.of(createRunner(factory, groupStorage, groupMachines)));
        }
        wiring.link().bulk().setHandler(new SnapshotServer(hosted::find, platform.threads()));
        wiring.link()
                .start(
                        identity.nodeId(),
                        identity.clusterId(),
                        new PeerReceiver(hosted, schedulers, wiring.link()));
        return new Result(
                identity,
                removedGroupIds,
                new ReplicaChanger(factory, this, schedulers, hosted, machines));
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

    /// Restores a group and creates its engine. Driver thread only, once that has started.
    GroupRunner createRunner(GroupFactory factory, GroupStorage storage, StateMachineSet machines)
            throws IOException {
        int id = storage.id();
        LocalGroup group = factory.newGroup(storage);
        if (storage.wasDeletedByEarlierRelease()) {
            LOG.warn(
                    "Resetting raft group {}: an earlier release that does not support it was started on this data directory",
                    group.name);
            storage.reset();
        }
        if (factory.identity().bootstraps(id)) {
            storage.bootstrapIfNew(factory.initialVoters());
        }
        if (storage.log().truncateToLatestSnapshot()) {
            storage.payloads().discardReplayed();
        }
        storage.log().onReplayFinished();
        group.recoveredOffset = storage.log().endOffset().offset() - 1;
        SnapshotListener snapshotListener =
                (snapshot, timeMs) ->
                        group.scheduler.runOnDriver(
                                () -> {
                                    if (!group.isRemoved()) {
                                        hosted.get(id).engine().onSnapshotWritten(snapshot, timeMs);
                                    }
                                });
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
            first.tick(false);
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
                                    group.wakeApplier();
                                },
                                group.scheduler::runOnDriver));
    }
}
