package io.mainstay.kernel.group.log;

import io.mainstay.common.Check;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.LogAppendInfo;
import org.apache.kafka.raft.LogFetchInfo;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/// Implements the engine's raft log for one group on top of the shared journal. Tracks the batches
/// by offset, the start offset of each epoch, and the high watermark.
///
/// The driver thread writes; the apply thread reads batches concurrently. No write is durable on
/// return: [io.mainstay.kernel.group.transport.HoldRules] decides what may become visible before
/// the journal is synced. The engine's flush calls are no-ops, because the driver flushes at the
/// end of its iteration.
public class JournalRaftLog implements RaftLog {

    /// The engine rejects an empty value.
    private static final byte[] PLACEHOLDER_VALUE = new byte[1];

    private final int group;
    private final Journal journal;
    private final SnapshotManifests snapshots;
    private final BatchTable batches = new BatchTable();
    private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
    private volatile long startOffset;
    private volatile long endOffset;
    private volatile long highWatermark;
    private volatile boolean hasLeaderHighWatermark;
    private volatile long endAtStart;
    private final AtomicLong appendedBytes = new AtomicLong();
    private int startEpoch;
    private ControlRecordListener controlRecordListener = ControlRecordListener.NONE;

    /// Notifies the engine's control record reader of truncations, which it would miss, and of
    /// ranges that it can skip.
    public interface ControlRecordListener {

        ControlRecordListener NONE =
                new ControlRecordListener() {
                    @Override
                    public void onTruncated(long end) {}

                    @Override
                    public void onDataAppended(long from, long to) {}
                };

        /// Called when the log was truncated.
        ///
        /// @param end the new end offset, or -1 if the log was reset to a snapshot
        void onTruncated(long end);

        /// Called when the log has grown from `from` to `to` (exclusive) without control records.
        void onDataAppended(long from, long to);
    }

    public JournalRaftLog(int group, Journal journal, SnapshotManifests snapshots) {
        this.group = group;
        this.journal = journal;
        this.snapshots = snapshots;
    }

    // --- start -------------------------------------------------------------------------------

    /// Handles one record of the journal replay.
    public void onReplay(
            RecordType type,
            long baseOffset,
            long lastOffset,
            int epoch,
            long recordEnd,
            ByteBuffer payload) {
        switch (type) {
            case BATCH -> {
                Check.that(
                        batches.isEmpty() || baseOffset == endOffset,
                        "group %d: the journal has a batch at %d, the log before it ends at %d",
                        group,
                        baseOffset,
                        endOffset);
                boolean control =
                        MemoryRecords.readableRecords(payload.duplicate())
                                .batches()
                                .iterator()
                                .next()
                                .isControlBatch();
                add(
                        new BatchRef(
                                baseOffset,
                                lastOffset,
                                epoch,
                                control,
                                recordEnd,
                                payload.remaining(),
                                null));
            }
            case TRUNCATE -> removeFrom(baseOffset);
            case START_AT -> startAt(new OffsetAndEpoch(baseOffset, epoch));
            case RESET_TO_SNAPSHOT -> resetTo(new OffsetAndEpoch(baseOffset, epoch));
            case ELECTION_STATE, SYNC_MARK, CLEAN_STOP, SEGMENT_END ->
                    Check.that(false, "a %s record does not belong to the raft log", type);
        }
    }

    public void setControlRecordListener(ControlRecordListener listener) {
        controlRecordListener = listener;
    }

    /// Resets the high watermark after the replay: only the snapshot is known to be committed.
    public void onReplayFinished() {
        if (batches.first() instanceof BatchRef first && first.baseOffset > startOffset) {
            // 0.3.0 could release the only record of the log's start. A leader would then send
            // these batches to a follower that needs the snapshot.
            snapshots.earliestFrom(first.baseOffset).ifPresent(this::startAt);
        }
        highWatermark = startOffset;
        endAtStart = endOffset;
    }

    // --- for the apply thread ------------------------------------------------------------------

    public long committedEnd() {
        return highWatermark;
    }

    /// Returns the end offset at the start of this process. Later entries arrived while it was
    /// running.
    public long endAtStart() {
        return endAtStart;
    }

    /// Whether a leader has reported a high watermark since this process started.
    public boolean hasLeaderHighWatermark() {
        return hasLeaderHighWatermark;
    }

    /// Returns the batch that contains `offset`, or `null`.
    @org.jspecify.annotations.Nullable
    public BatchRef batchContaining(long offset) {
        BatchRef batch = batches.ceiling(offset);
        return batch == null || batch.baseOffset > offset ? null : batch;
    }

    /// Evicts an applied batch's bytes from memory.
    public void onApplied(BatchRef batch) {
        batches.onApplied(batch);
    }

    /// Returns the journal position after the batch that contains `offset`, or 0 if the log does
    /// not have that offset.
    public long positionAfter(long offset) {
        BatchRef batch = batchContaining(offset);
        return batch == null ? 0 : batch.recordEnd;
    }

    /// Returns the offset after the last entry. Any thread.
    public long end() {
        return endOffset;
    }

    /// Returns the term of the entry before `offset`, if a batch or a snapshot ends there; else -1. Any
    /// thread.
    public int termBefore(long offset) {
        if (batchContaining(offset - 1) instanceof BatchRef last) {
            return last.lastOffset == offset - 1 ? last.epoch : -1;
        }
        return offset == 0
                ? 0
                : snapshots
                        .earliestFrom(offset)
                        .filter(id -> id.offset() == offset)
                        .map(OffsetAndEpoch::epoch)
                        .orElse(-1);
    }

    /// Returns the number of batches that end at or after `offset`. Any thread.
    public long batchesFrom(long offset) {
        return batches.countFrom(offset);
    }

    /// Returns the total bytes appended since this log was opened. Any thread.
    public long appendedBytes() {
        return appendedBytes.get();
    }

    // --- appends -------------------------------------------------------------------------------

    /// @param records not copied; the log takes ownership of their buffer
    @Override
    public LogAppendInfo appendAsLeader(Records records, int epoch) {
        return append((MemoryRecords) records, epoch, false);
    }

    @Override
    public LogAppendInfo appendAsFollower(Records records, int epoch) {
        return append((MemoryRecords) records, epoch, true);
    }

    /// Appends one batch without keeping its bytes in memory. It is readable after the next flush.
    public void appendUncached(ByteBuffer bytes) {
        MutableRecordBatch batch =
                MemoryRecords.readableRecords(bytes.slice()).batches().iterator().next();
        int epoch = batch.partitionLeaderEpoch();
        long recordEnd =
                journal.append(
                        RecordType.BATCH,
                        group,
                        batch.baseOffset(),
                        batch.lastOffset(),
                        epoch,
                        bytes.slice(),
                        true);
        onReplay(
                RecordType.BATCH,
                batch.baseOffset(),
                batch.lastOffset(),
                epoch,
                recordEnd,
                bytes.slice());
    }

    private LogAppendInfo append(MemoryRecords records, int epoch, boolean asFollower) {
        long first = endOffset;
        ByteBuffer all = records.buffer();
        for (MutableRecordBatch batch : records.batches()) {
            if (asFollower) {
                batch.ensureValid();
                if (batch.partitionLeaderEpoch() > epoch) {
                    break;
                }
            }
            Check.that(
                    batch.baseOffset() == endOffset,
                    "group %d: cannot append a batch at offset %d, the log ends at %d",
                    group,
                    batch.baseOffset(),
                    endOffset);
            ByteBuffer bytes = next(all, batch.sizeInBytes(), asFollower);
            appendedBytes.addAndGet(bytes.remaining());
            long recordEnd =
                    journal.append(
                            RecordType.BATCH,
                            group,
                            batch.baseOffset(),
                            batch.lastOffset(),
                            batch.partitionLeaderEpoch(),
                            bytes.duplicate(),
                            true);
            add(
                    new BatchRef(
                            batch.baseOffset(),
                            batch.lastOffset(),
                            batch.partitionLeaderEpoch(),
                            batch.isControlBatch(),
                            recordEnd,
                            bytes.remaining(),
                            bytes));
            if (!batch.isControlBatch()) {
                controlRecordListener.onDataAppended(batch.baseOffset(), endOffset);
            }
        }
        Check.that(endOffset > first, "group %d: an append without a batch", group);
        return new LogAppendInfo(first, endOffset - 1);
    }

    /// Returns the next bytes of `all`. Bytes that arrived in a frame from another node are copied
    /// out of it.
    private static ByteBuffer next(ByteBuffer all, int bytes, boolean copied) {
        ByteBuffer next = all.slice(all.position(), bytes);
        all.position(all.position() + bytes);
        return copied ? ByteBuffer.allocate(bytes).put(next).flip() : next;
    }

    private void add(BatchRef batch) {
        if (epochStarts.isEmpty() || epochStarts.lastKey() < batch.epoch) {
            epochStarts.put(batch.epoch, batch.baseOffset);
        }
        batches.add(batch);
        endOffset = batch.lastOffset + 1;
    }

    @Override
    public void initializeLeaderEpoch(int epoch) {
        if (epochStarts.isEmpty() || epochStarts.lastKey() < epoch) {
            epochStarts.put(epoch, endOffset);
        }
    }

    // --- reads ---------------------------------------------------------------------------------

    /// Serves the engine's two unbounded readers with placeholders, so that neither a start nor an
    /// append decodes the log twice. The control record reader gets the next control batch, or a
    /// placeholder batch at the log end. Our listener, which reads the log directly, gets a
    /// placeholder batch at the high watermark.
    @Override
    public LogFetchInfo read(long start, Isolation isolation, int maxBytes) {
        long end = isolation == Isolation.COMMITTED ? highWatermark : endOffset;
        if (start >= end) {
            return fetchInfo(MemoryRecords.EMPTY, start);
        }
        if (maxBytes < Integer.MAX_VALUE) {
            return fetchInfo(bytesFrom(start, end, maxBytes), start);
        }
        if (isolation == Isolation.UNCOMMITTED) {
            BatchRef control = batches.nextControlBatch(start);
            if (control != null) {
                return fetchInfo(read(control), start);
            }
        }
        return fetchInfo(
                MemoryRecords.withRecords(
                        end - 1,
                        Compression.NONE,
                        lastFetchedEpoch(),
                        new SimpleRecord(PLACEHOLDER_VALUE)),
                start);
    }

    private MemoryRecords bytesFrom(long start, long end, int maxBytes) {
        int total = 0;
        var selected = new java.util.ArrayList<BatchRef>();
        for (BatchRef batch = batches.ceiling(start);
                batch != null
                        && batch.lastOffset < end
                        && (total == 0 || total + batch.bytes <= maxBytes);
                batch = batches.ceiling(batch.lastOffset + 1)) {
            selected.add(batch);
            total += batch.bytes;
        }
        ByteBuffer joined = ByteBuffer.allocate(total);
        selected.forEach(batch -> joined.put(read(batch).buffer()));
        return MemoryRecords.readableRecords(joined.flip());
    }

    private MemoryRecords read(BatchRef batch) {
        try {
            return batch.records(journal);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static LogFetchInfo fetchInfo(Records records, long start) {
        return new LogFetchInfo(records, new LogOffsetMetadata(start));
    }

    // --- offsets and epochs --------------------------------------------------------------------

    @Override
    public int lastFetchedEpoch() {
        return epochStarts.isEmpty() ? startEpoch : Math.max(startEpoch, epochStarts.lastKey());
    }

    @Override
    public OffsetAndEpoch endOffsetForEpoch(int epoch) {
        Optional<OffsetAndEpoch> earliest = earliestSnapshotId();
        if (earliest.isPresent()
                && earliest.get().epoch() == epoch
                && (epochStarts.isEmpty() || epochStarts.firstKey() > epoch)) {
            return earliest.get();
        }
        if (epochStarts.isEmpty() || epoch >= epochStarts.lastKey()) {
            return new OffsetAndEpoch(endOffset, lastFetchedEpoch());
        }
        Map.Entry<Integer, Long> next = epochStarts.higherEntry(epoch);
        Integer floor = epochStarts.floorKey(epoch);
        return new OffsetAndEpoch(next.getValue(), floor == null ? startEpoch : floor);
    }

    @Override
    public LogOffsetMetadata endOffset() {
        return new LogOffsetMetadata(endOffset);
    }

    @Override
    public LogOffsetMetadata highWatermark() {
        return new LogOffsetMetadata(highWatermark);
    }

    @Override
    public long startOffset() {
        return startOffset;
    }

    @Override
    public void updateHighWatermark(LogOffsetMetadata offset) {
        hasLeaderHighWatermark = true;
        highWatermark = Math.max(highWatermark, offset.offset());
    }

    // --- truncation ----------------------------------------------------------------------------

    @Override
    public void truncateTo(long offset) {
        Check.that(
                offset >= highWatermark,
                "group %d: truncation to %d below the high watermark %d",
                group,
                offset,
                highWatermark);
        removeFrom(offset);
        controlRecordListener.onTruncated(endOffset);
        journal.append(RecordType.TRUNCATE, group, offset, offset, 0, ByteBuffer.allocate(0), true);
    }

    private void removeFrom(long offset) {
        batches.truncateFrom(offset);
        // Truncate the epochs even if the log ends before that offset: KAFKA-10706.
        epochStarts.values().removeIf(start -> start >= offset);
        endOffset = Math.min(endOffset, offset);
    }

    @Override
    public boolean truncateToLatestSnapshot() {
        Optional<OffsetAndEpoch> latest = latestSnapshotId();
        if (latest.isEmpty() || coversSnapshot(latest.get())) {
            return false;
        }
        resetToSnapshot(latest.get());
        return true;
    }

    /// Discards the whole log; it continues after the given snapshot.
    public void resetToSnapshot(OffsetAndEpoch id) {
        resetTo(id);
        controlRecordListener.onTruncated(-1);
        journal.append(
                RecordType.RESET_TO_SNAPSHOT,
                group,
                id.offset(),
                id.offset(),
                id.epoch(),
                ByteBuffer.allocate(0),
                true);
    }

    /// Whether the log reaches the snapshot. If not, the snapshot came from another replica and
    /// replaces the log.
    public boolean coversSnapshot(OffsetAndEpoch id) {
        int epoch = lastFetchedEpoch();
        return id.epoch() < epoch || id.epoch() == epoch && id.offset() <= endOffset;
    }

    private void resetTo(OffsetAndEpoch id) {
        batches.clear();
        epochStarts.clear();
        startOffset = id.offset();
        endOffset = id.offset();
        highWatermark = id.offset();
        startEpoch = id.epoch();
    }

    @Override
    public boolean deleteBeforeSnapshot(OffsetAndEpoch id) {
        if (id.offset() <= startOffset || id.offset() > highWatermark) {
            return false;
        }
        startAt(id);
        writeStartRecord();
        return true;
    }

    /// Appends a record with the log start offset to the journal. An empty log then needs no
    /// earlier record.
    public void writeStartRecord() {
        journal.append(
                RecordType.START_AT,
                group,
                startOffset,
                startOffset,
                startEpoch,
                ByteBuffer.allocate(0),
                true);
    }

    public boolean isEmpty() {
        return batches.isEmpty();
    }

    private void startAt(OffsetAndEpoch id) {
        batches.deleteBefore(id.offset());
        Map.Entry<Integer, Long> last = null;
        for (var entry : Map.copyOf(epochStarts).entrySet()) {
            if (entry.getValue() <= id.offset()) {
                last = last == null || last.getKey() < entry.getKey() ? entry : last;
                epochStarts.remove(entry.getKey());
            }
        }
        if (last != null) {
            epochStarts.put(last.getKey(), id.offset());
        }
        startOffset = id.offset();
        startEpoch = id.epoch();
        endOffset = Math.max(endOffset, id.offset());
        highWatermark = Math.max(highWatermark, id.offset());
    }

    /// Returns the oldest journal position that this log needs, or `fallback` if it is empty.
    public long oldestPosition(long fallback) {
        BatchRef first = batches.first();
        return first == null ? fallback : first.recordEnd - first.bytes - RECORD_OVERHEAD_BYTES;
    }

    /// A generous upper bound of a journal record's framing. Releasing less than possible is always
    /// safe.
    public static final int RECORD_OVERHEAD_BYTES = 128;

    // --- snapshots -----------------------------------------------------------------------------

    @Override
    public Optional<RawSnapshotWriter> createNewSnapshot(OffsetAndEpoch id) {
        if (id.offset() > highWatermark || id.offset() < startOffset || snapshots.has(id)) {
            return Optional.empty();
        }
        return Optional.of(snapshots.writer(id));
    }

    @Override
    public Optional<RawSnapshotWriter> createNewSnapshotUnchecked(OffsetAndEpoch id) {
        return snapshots.has(id) ? Optional.empty() : Optional.of(snapshots.receiver(id));
    }

    @Override
    public Optional<RawSnapshotReader> readSnapshot(OffsetAndEpoch id) {
        return snapshots.reader(id);
    }

    @Override
    public Optional<RawSnapshotReader> latestSnapshot() {
        return latestSnapshotId().flatMap(snapshots::reader);
    }

    @Override
    public Optional<OffsetAndEpoch> latestSnapshotId() {
        return snapshots.latest();
    }

    @Override
    public Optional<OffsetAndEpoch> earliestSnapshotId() {
        return snapshots.earliestFrom(startOffset);
    }

    @Override
    public void onSnapshotFrozen(OffsetAndEpoch id) {
        // SnapshotStore registers the snapshot when its writer is frozen.
    }

    // --- other ---------------------------------------------------------------------------------

    @Override
    public void flush(boolean forceFlushActiveSegment) {
        // Group commit: the driver flushes once for all groups at the end of its iteration.
    }

    @Override
    public boolean maybeClean() {
        return false;
    }

    @Override
    public TopicPartition topicPartition() {
        // The engine's vote responses carry no partition, so every group is partition 0 of its own
        // topic.
        return new TopicPartition("group-" + group, 0);
    }

    @Override
    public Uuid topicId() {
        return new Uuid(0x6d61696e73746179L, group + 1L);
    }
}
