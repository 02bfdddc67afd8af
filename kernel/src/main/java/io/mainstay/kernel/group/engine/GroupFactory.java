package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.log.BatchMemoryPool;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.payload.PayloadCache;
import io.mainstay.kernel.group.payload.PayloadRepair;
import io.mainstay.kernel.group.proposal.ForwardedProposalHandler;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.group.snapshot.SnapshotFetcher;
import io.mainstay.kernel.group.snapshot.SnapshotListener;
import io.mainstay.kernel.group.snapshot.SnapshotServer;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.group.transport.RaftOutbox;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.ReplicaKey;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/// Creates the components of this node's raft groups, at startup and again when a failed group is
/// rebuilt in the running process.
///
/// @param snapshotFetchInFlight whether a snapshot chunk is being fetched from another node; all
///     groups share this limit of one
record GroupFactory(
        RaftGroupsConfig config,
        Platform platform,
        Journal journal,
        GroupWiring wiring,
        NodeIdentity identity,
        InitialVoters initialVoters,
        PayloadCache payloadCache,
        RaftSchedulerPool schedulers,
        AtomicBoolean snapshotFetchInFlight) {

    /// Returns a factory for groups that were added to the directory later.
    GroupFactory withIdentity(NodeIdentity changed) {
        return new GroupFactory(
                config,
                platform,
                journal,
                wiring,
                changed,
                initialVoters,
                payloadCache,
                schedulers,
                snapshotFetchInFlight);
    }

    /// Creates empty storage, into which the caller replays the journal.
    GroupStorage newStorage(int id) throws IOException {
        return GroupStorage.open(
                id,
                identity.nodeId(),
                identity.bootstraps(id),
                platform,
                journal,
                payloadCache,
                schedulers.segments().stores(),
                wiring);
    }

    LocalGroup newGroup(GroupStorage storage) {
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
                platform.random().nextLong(),
                wiring.largeCommands(),
                platform.memory(),
                wiring.latencies(),
                schedulers.of(storage.id()));
    }

    GroupApplier newApplier(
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
                wiring.restartRequested);
    }

    GroupEngine newEngine(LocalGroup group, GroupStorage storage) {
        storage.payloads()
                .setRepair(
                        new PayloadRepair(
                                storage.id(),
                                wiring.link(),
                                SnapshotServer::repairRequest,
                                () ->
                                        group.status().voters().stream()
                                                .filter(node -> node != identity.nodeId())
                                                .toList()));
        return assembleEngine(group, storage);
    }

    private GroupEngine assembleEngine(LocalGroup group, GroupStorage storage) {
        RaftOutbox outbox = group.scheduler.outbox();
        EngineMessageQueue queue = new EngineMessageQueue();
        FetchExpirationService expirations = new FetchExpirationService(platform.clock());
        long incarnation = platform.random().nextLong();
        HoldRules rules = wiring.rules();
        SnapshotFetcher snapshotFetcher =
                new SnapshotFetcher(
                        group,
                        storage.log(),
                        storage.payloads(),
                        storage.snapshots(),
                        wiring.link().bulk(),
                        platform.threads(),
                        schedulers.segments(),
                        snapshotFetchInFlight);
        EngineClock time = new EngineClock(platform.clock(), () -> wiring.timeoutFactor);
        BatchMemoryPool memoryPool = new BatchMemoryPool();
        PeerChannel channel =
                new PeerChannel(
                        group,
                        storage.store(),
                        outbox,
                        rules,
                        initialVoters,
                        () -> wiring.replicaHints.apply(storage.id()),
                        incarnation,
                        snapshotFetcher,
                        wiring.link().bulk(),
                        time);
        KafkaRaftClient<ByteBuffer> client =
                EngineAccess.newClient(
                        identity.nodeId(),
                        identity.replicaId(storage.id()),
                        channel,
                        queue,
                        storage.log(),
                        memoryPool,
                        time,
                        expirations,
                        wiring.timeouts(),
                        identity.clusterId(),
                        initialVoters.endpointsOf(identity.nodeId()),
                        initialVoters.bootstrapAddresses(),
                        "group " + storage.id(),
                        platform.random());
        channel.attach(client);
        queue.setDropFilter(message -> EngineAccess.isFromFormerVoter(message, client));
        storage.log()
                .setControlRecordListener(
                        new JournalRaftLog.ControlRecordListener() {
                            @Override
                            public void onTruncated(long end) {
                                EngineAccess.rewindControlRecords(client, end);
                                EngineAccess.restoreSnapshotVoters(client, storage.log(), end);
                                if (end < 0) {
                                    group.proposals.forwarder().onSnapshotInstalled();
                                }
                            }

                            @Override
                            public void onDataAppended(long from, long to) {
                                EngineAccess.skipControlRecords(client, from, to);
                            }
                        });
        client.initialize(Map.of(), storage.store(), new Metrics(), ignored -> {});
        ReplicaKey self = ReplicaKey.of(identity.nodeId(), identity.replicaId(storage.id()));
        ReadIndex reads =
                new ReadIndex(
                        group,
                        client,
                        EngineAccess.sortedVoters(client, self),
                        outbox,
                        rules,
                        incarnation);
        GroupEngine engine =
                new GroupEngine(
                        group,
                        queue,
                        client,
                        memoryPool,
                        time,
                        new RaftFrameDispatcher(
                                channel,
                                reads,
                                group.proposals.forwarder(),
                                new ForwardedProposalHandler(group, group.proposals, outbox),
                                new QuorumMembership(
                                        group, client, channel, identity.clusterId(), time),
                                expirations),
                        storage.store(),
                        storage.snapshots(),
                        group.scheduler.applySignal);
        group.reads = reads;
        group.soleVoter = reads.isOnlyVoter();
        client.register(engine);
        return engine;
    }
}
