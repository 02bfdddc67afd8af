package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RecordsSnapshotWriter;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// What a group is made of before its engine starts.
record GroupStorage(
        int id, SnapshotStore snapshots, JournalRaftLog log, JournalPayloadStore payloads, JournalStateStore store) {

    /// @param bootstrappedHere whether the group began on this node: then it has a snapshot from
    ///     the first moment
    static GroupStorage open(
            int id,
            int nodeId,
            boolean bootstrappedHere,
            Platform platform,
            Journal journal,
            PayloadCache cache,
            GroupWiring wiring)
            throws IOException {
        SnapshotStore snapshots = new SnapshotStore(platform.disk(), id, bootstrappedHere);
        return new GroupStorage(
                id,
                snapshots,
                wiring.newLog(id, journal, snapshots),
                new JournalPayloadStore(id, journal, cache),
                wiring.newStateStore(id, nodeId, journal));
    }

    /// Takes the group's records of the journal.
    Journal.ReplayHandler replay() {
        return new RecordReplay();
    }

    private final class RecordReplay implements Journal.ReplayHandler {

        @Override
        public void onRecord(
                RecordType type,
                int group,
                long baseOffset,
                long lastOffset,
                int epoch,
                long recordEnd,
                ByteBuffer payload) {
            switch (type) {
                case BATCH, TRUNCATE, START_AT, RESET_TO_SNAPSHOT -> {
                    log.onReplay(type, baseOffset, lastOffset, epoch, recordEnd, payload);
                    payloads.onReplay(type, baseOffset, lastOffset, recordEnd, payload);
                }
                case BODIES -> payloads.onReplay(type, baseOffset, lastOffset, recordEnd, payload);
                case ELECTION_STATE -> store.onReplay(payload);
                case SYNC_MARK, CLEAN_STOP, SEGMENT_END -> {}
            }
        }

        /// Of moved bodies, and of a batch below the snapshot, nothing is needed but bodies. A batch also says how long its entries are, from which
        /// addresses before it follow: if it does not say that any more, it is needed.
        @Override
        public boolean onCorruptRecord(
                RecordType type,
                int group,
                long baseOffset,
                long lastOffset,
                int epoch,
                long recordEnd,
                ByteBuffer payload) {
            return switch (type) {
                case BODIES -> {
                    payloads.onCorruptBlock(baseOffset, lastOffset);
                    yield true;
                }
                case BATCH -> {
                    boolean tolerable =
                            lastOffset < snapshots.latest().map(OffsetAndEpoch::offset).orElse(0L)
                                    && BatchLayoutCheck.isIntact(payload, baseOffset, lastOffset, epoch);
                    if (tolerable) {
                        onRecord(type, group, baseOffset, lastOffset, epoch, recordEnd, payload);
                        payloads.onCorruptBatch(recordEnd);
                    }
                    yield tolerable;
                }
                case TRUNCATE,
                        START_AT,
                        RESET_TO_SNAPSHOT,
                        ELECTION_STATE,
                        SYNC_MARK,
                        CLEAN_STOP,
                        SEGMENT_END ->
                        false;
            };
        }
    }

    /// Whether a program that does not know groups of this kind was started on the directory: it deletes their snapshots and lets their records go. Nobody could put anything into
    /// the group before all nodes were to know it, so nothing is lost with it.
    boolean wasDeletedByEarlierRelease() {
        return GroupKind.of(id) == GroupKind.SINGLE
                && snapshots.latest().isEmpty()
                && log.startOffset() > 0;
    }

    /// As if it had never been there.
    void reset() {
        log.resetToSnapshot(SnapshotStore.INITIAL);
        payloads.discardAll();
    }

    /// At the first start of a node: the voter set (one voter, in a node of its own), written as the snapshot before the first entry, so
    /// that the group can become larger later without reformatting.
    void bootstrapIfNew(InitialVoters initialVoters) {
        if (snapshots.latest().isEmpty()) {
            writeInitialSnapshot(SnapshotStore.INITIAL, initialVoters);
        }
    }

    /// Writes the snapshot that the group begins with. The state of one behind the first entry is written before.
    void writeInitialSnapshot(OffsetAndEpoch id, InitialVoters initialVoters) {
        try (RecordsSnapshotWriter<ByteBuffer> writer =
                new RecordsSnapshotWriter.Builder()
                        .setRawSnapshotWriter(snapshots.writer(id))
                        .setKraftVersion(KRaftVersion.KRAFT_VERSION_1)
                        .setVoterSet(Optional.of(initialVoters.toVoterSet()))
                        .build(EntrySerde.INSTANCE)) {
            writer.freeze();
        }
    }

    GroupEngine newEngine(
            LocalGroup group,
            NodeIdentity identity,
            InitialVoters initialVoters,
            Platform platform,
            RaftOutbox outbox,
            GroupWiring wiring,
            WorkSignal applySignal,
            AtomicBoolean snapshotFetchInFlight) {
        EngineMessageQueue queue = new EngineMessageQueue();
        FetchExpirationService expirations = new FetchExpirationService(platform.clock());
        long incarnation = platform.random().nextLong();
        HoldRules rules = wiring.rules();
        SnapshotFetcher snapshotFetcher =
                new SnapshotFetcher(
                        group,
                        payloads,
                        snapshots,
                        wiring.link().bulk(),
                        platform.threads(),
                        snapshotFetchInFlight);
        EngineClock time =
                new EngineClock(
                        platform.clock(), wiring.timeouts().fetchMs(), () -> wiring.timeoutFactor);
        BatchMemoryPool memoryPool = new BatchMemoryPool();
        PeerChannel channel =
                new PeerChannel(group, store, outbox, rules, initialVoters, incarnation, snapshotFetcher, time);
        KafkaRaftClient<ByteBuffer> client =
                EngineAccess.newClient(
                        identity.nodeId(),
                        identity.directoryId(),
                        channel,
                        queue,
                        log,
                        memoryPool,
                        time,
                        expirations,
                        wiring.timeouts(),
                        identity.clusterId(),
                        initialVoters.endpointsOf(identity.nodeId()),
                        initialVoters.bootstrapAddresses(),
                        "group " + id,
                        platform.random());
        channel.attach(client);
        queue.setDropFilter(message -> EngineAccess.isFromFormerVoter(message, client));
        log.setControlRecordListener(
                new JournalRaftLog.ControlRecordListener() {
                    @Override
                    public void onTruncated(long end) {
                        EngineAccess.rewindControlRecords(client, end);
                        if (end < 0) {
                            group.forwarder.onSnapshotInstalled();
                        }
                    }

                    @Override
                    public void onDataAppended(long from, long to) {
                        EngineAccess.skipControlRecords(client, from, to);
                    }
                });
        client.initialize(Map.of(), store, new Metrics(), ignored -> {});
        ReadIndex reads =
                new ReadIndex(
                        group,
                        client,
                        () -> EngineAccess.voters(client),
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
                                group.forwarder,
                                new ForwardedProposalHandler(group, outbox),
                                new QuorumMembership(group, client, channel, identity.clusterId(), time),
                                expirations),
                        store,
                        snapshots,
                        applySignal);
        group.reads = reads;
        group.soleVoter = reads.isOnlyVoter();
        client.register(engine);
        return engine;
    }
}
