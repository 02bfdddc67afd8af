package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.log.BatchLayoutCheck;
import io.mainstay.kernel.group.log.EntrySerde;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.payload.PayloadCache;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RecordsSnapshotWriter;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;

/// The persistent parts of a raft group: snapshots, log, payloads and election state. They are
/// opened before the engine starts.
public record GroupStorage(
        int id,
        SnapshotStore snapshots,
        JournalRaftLog log,
        JournalPayloadStore payloads,
        JournalStateStore store) {
    private static final int VOTERS_BYTES = 4 << 10;

    /// @param bootstrappedHere whether this node bootstrapped the group, in which case a snapshot
    ///     always exists
    public static GroupStorage open(
            int id,
            int nodeId,
            boolean bootstrappedHere,
            Platform platform,
            Journal journal,
            PayloadCache cache,
            SegmentStores segments,
            GroupWiring wiring)
            throws IOException {
        SnapshotStore snapshots = new SnapshotStore(platform.disk(), id, bootstrappedHere);
        return new GroupStorage(
                id,
                snapshots,
                wiring.newLog(id, journal, snapshots),
                new JournalPayloadStore(id, journal, cache, segments.open(id)),
                wiring.newStateStore(id, nodeId, journal));
    }

    /// Returns the handler that replays the group's journal records.
    public Journal.ReplayHandler replay() {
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

        /// Tolerates corruption in records that are needed only for their payloads: relocated
        /// blocks, and batches below the snapshot. Such a batch must still have intact entry
        /// lengths, because earlier addresses are derived from them.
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
                                    && BatchLayoutCheck.isIntact(
                                            payload, baseOffset, lastOffset, epoch);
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

    /// Whether an earlier release, which does not know this kind of group, ran on the directory. It
    /// deletes the group's snapshots and releases its records. No data is lost: the group accepts
    /// no writes until all nodes support it.
    boolean wasDeletedByEarlierRelease() {
        return GroupKind.of(id) == GroupKind.SINGLE
                && snapshots.latest().isEmpty()
                && log.startOffset() > 0;
    }

    /// Discards the log and the payloads, as if the group had never been hosted here.
    void reset() {
        log.resetToSnapshot(SnapshotStore.INITIAL);
        payloads.discardAll();
    }

    /// Appends a voter set in a new term, without the consent of the present voters. The caller syncs
    /// the journal.
    public void appendVoters(InitialVoters voters, long timeMs) {
        int term = log.lastFetchedEpoch() + 1;
        log.appendAsLeader(
                MemoryRecords.withVotersRecord(
                        log.endOffset().offset(),
                        timeMs,
                        term,
                        ByteBuffer.allocate(VOTERS_BYTES),
                        voters.toVoterSet().toVotersRecord((short) 0)),
                term);
    }

    /// Makes the next election use a term above `min`. Call before the engine starts. The caller syncs
    /// the journal.
    public void raiseTerm(int min) {
        int stored = store.readElectionState().map(ElectionState::epoch).orElse(0);
        if (min > Math.max(stored, log.lastFetchedEpoch())) {
            store.writeElectionState(
                    ElectionState.withUnknownLeader(min, Set.of()), KRaftVersion.KRAFT_VERSION_1);
        }
    }

    /// Writes the initial voter set at a node's first start, as the snapshot before the first
    /// entry. A standalone node has one voter; storing it lets the group grow later without
    /// reformatting.
    void bootstrapIfNew(InitialVoters initialVoters) {
        if (snapshots.latest().isEmpty()) {
            writeInitialSnapshot(SnapshotStore.INITIAL, initialVoters);
        }
    }

    /// Writes the manifest of the group's initial snapshot. If its offset is not 0, the caller must
    /// write the state first.
    public void writeInitialSnapshot(OffsetAndEpoch id, InitialVoters initialVoters) {
        try (RecordsSnapshotWriter<ByteBuffer> writer =
                new RecordsSnapshotWriter.Builder()
                        .setRawSnapshotWriter(snapshots.writer(id))
                        .setKraftVersion(KRaftVersion.KRAFT_VERSION_1)
                        .setVoterSet(Optional.of(initialVoters.toVoterSet()))
                        .build(EntrySerde.INSTANCE)) {
            writer.freeze();
        }
    }
}
