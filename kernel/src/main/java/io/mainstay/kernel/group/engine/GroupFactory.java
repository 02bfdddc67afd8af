package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupCommit;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.engine.GroupApplier.SnapshotListener;
import io.mainstay.kernel.group.payload.PayloadCache;
import io.mainstay.kernel.group.payload.PayloadRepair;
import io.mainstay.kernel.group.transport.RaftOutbox;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Creates the components of this node's raft groups, at startup and again in a rebuild.
///
/// @param snapshotFetchInFlight whether a snapshot chunk is being fetched from another node; all
///     groups share this limit of one
public record GroupFactory(
        RaftGroupsConfig config,
        Platform platform,
        Journal journal,
        GroupWiring wiring,
        NodeIdentity identity,
        InitialVoters initialVoters,
        PayloadCache payloadCache,
        RaftOutbox outbox,
        GroupCommit commit,
        WorkSignal driverSignal,
        WorkSignal applySignal,
        AtomicBoolean snapshotFetchInFlight) {

    /// Creates empty storage, into which the caller replays the journal.
    public GroupStorage newStorage(int id) throws IOException {
        return GroupStorage.open(
                id,
                identity.nodeId(),
                identity.bootstraps(id),
                platform,
                journal,
                payloadCache,
                wiring);
    }

    public LocalGroup newGroup(GroupStorage storage) {
        return new LocalGroup(
                GroupInfo.of(storage.id()),
                identity.nodeId(),
                config,
                journal,
                storage.log(),
                storage.payloads(),
                platform.clock(),
                wiring.newClock(storage.id(), platform.clock()),
                wiring.rules(),
                outbox,
                platform.random().nextLong(),
                commit,
                wiring.largeCommands(),
                driverSignal,
                applySignal);
    }

    public GroupApplier newApplier(
            LocalGroup group,
            GroupStorage storage,
            StateMachineSet machines,
            SnapshotListener listener) {
        return new GroupApplier(
                group,
                storage.log(),
                machines,
                storage.snapshots(),
                storage.payloads(),
                config,
                listener,
                platform.threads(),
                applySignal::wake);
    }

    public GroupEngine newEngine(LocalGroup group, GroupStorage storage) {
        storage.payloads()
                .setRepair(
                        new PayloadRepair(
                                storage.id(),
                                wiring.link(),
                                () ->
                                        group.status().voters().stream()
                                                .filter(node -> node != identity.nodeId())
                                                .toList()));
        return storage.newEngine(
                group,
                identity,
                initialVoters,
                platform,
                outbox,
                wiring,
                applySignal,
                snapshotFetchInFlight);
    }
}
