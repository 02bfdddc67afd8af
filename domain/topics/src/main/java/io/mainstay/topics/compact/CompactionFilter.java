package io.mainstay.topics.compact;

import io.mainstay.topics.batch.StoredBatchReader;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.view.AbortedTransactionEntry;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Removes obsolete records from batches: records superseded by a newer one with the same key,
/// expired tombstones, records of aborted transactions, and transaction markers. Retained records
/// keep their offsets. Not thread-safe.
public final class CompactionFilter {

    private final KeyOffsetMap offsetMap;
    private final long nowMs;

    /// The time at which a tombstone that this pass is the first to see may be removed.
    private final long deleteHorizonMs;

    /// The first and last offset of each aborted transaction, by producer id.
    private final Map<Long, TreeMap<Long, Long>> aborted = new HashMap<>();

    /// @param nowMs the raft group's time
    /// @param deleteRetentionMs how long a tombstone is retained after a pass has seen it
    public CompactionFilter(
            KeyOffsetMap offsetMap,
            List<AbortedTransactionEntry> aborted,
            long nowMs,
            long deleteRetentionMs) {
        this.offsetMap = offsetMap;
        this.nowMs = nowMs;
        this.deleteHorizonMs =
                nowMs + Math.min(deleteRetentionMs, Long.MAX_VALUE - Math.max(0, nowMs));
        for (AbortedTransactionEntry transaction : aborted) {
            this.aborted
                    .computeIfAbsent(transaction.producerId(), id -> new TreeMap<>())
                    .put(transaction.firstOffset(), transaction.lastOffset());
        }
    }

    /// Adds the keys of a batch to the offset map.
    ///
    /// @param batch with its base offset filled in
    /// @return false if the keys might not all fit; none is added then
    public boolean addKeys(ByteBuffer batch) {
        RecordBatch header = MemoryRecords.readableRecords(batch.duplicate()).firstBatch();
        if (isMarkerOrAborted(header)) {
            return true;
        }
        Integer count = header.countOrNull();
        if (count != null && count > offsetMap.remainingCapacity()) {
            return false;
        }
        try (StoredBatchReader record = new StoredBatchReader(batch)) {
            while (record.next()) {
                byte[] key = record.readField();
                if (key != null) {
                    offsetMap.put(ByteBuffer.wrap(key), record.offset());
                }
            }
        }
        return true;
    }

    /// Returns the batch with only its retained records, which may be the same buffer; `null` if
    /// none is retained.
    ///
    /// Records are streamed twice, because a compressed batch may expand beyond the heap size.
    public @Nullable ByteBuffer filter(ByteBuffer bytes) {
        RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate()).firstBatch();
        if (isMarkerOrAborted(batch)) {
            return null;
        }
        int kept = 0;
        boolean dropsAny = false;
        boolean keepsTombstone = false;
        try (StoredBatchReader record = new StoredBatchReader(bytes)) {
            while (record.next()) {
                byte[] key = record.readField();
                boolean hasValue = record.readLength() >= 0;
                if (key != null && shouldRetain(batch, record.offset(), key, hasValue)) {
                    kept++;
                    keepsTombstone |= !hasValue;
                } else {
                    dropsAny = true;
                }
            }
        }
        if (kept == 0) {
            return null;
        }
        boolean setsHorizon = keepsTombstone && batch.deleteHorizonMs().isEmpty();
        if (!dropsAny && !setsHorizon) {
            return bytes;
        }
        long horizonMs =
                setsHorizon
                        ? deleteHorizonMs
                        : batch.deleteHorizonMs().orElse(RecordBatch.NO_TIMESTAMP);
        return rewrite(batch, bytes, horizonMs);
    }

    private ByteBuffer rewrite(RecordBatch batch, ByteBuffer bytes, long horizonMs) {
        ByteBufferOutputStream sink = new ByteBufferOutputStream(batch.sizeInBytes());
        sink.position(BatchHeader.BYTES);
        // A batch stores its delete horizon in place of the base timestamp.
        boolean hasHorizon = horizonMs >= 0;
        long baseTimestamp = horizonMs;
        long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        int count = 0;
        try (StoredBatchReader record = new StoredBatchReader(bytes);
                DataOutputStream out =
                        new DataOutputStream(
                                Compression.of(batch.compressionType())
                                        .build()
                                        .wrapForOutput(sink, batch.magic()))) {
            while (record.next()) {
                byte[] key = record.readField();
                int valueBytes = record.readLength();
                if (key == null || !shouldRetain(batch, record.offset(), key, valueBytes >= 0)) {
                    continue;
                }
                if (count == 0 && !hasHorizon) {
                    baseTimestamp = record.timestamp();
                }
                count++;
                maxTimestamp = Math.max(maxTimestamp, record.timestamp());
                long timestampDelta = record.timestamp() - baseTimestamp;
                int offsetDelta = (int) (record.offset() - batch.baseOffset());
                ByteUtils.writeVarint(
                        Byte.BYTES
                                + ByteUtils.sizeOfVarlong(timestampDelta)
                                + ByteUtils.sizeOfVarint(offsetDelta)
                                + ByteUtils.sizeOfVarint(key.length)
                                + key.length
                                + ByteUtils.sizeOfVarint(valueBytes)
                                + record.remaining(),
                        out);
                // The record's attributes, none of which is defined.
                out.writeByte(0);
                ByteUtils.writeVarlong(timestampDelta, out);
                ByteUtils.writeVarint(offsetDelta, out);
                ByteUtils.writeVarint(key.length, out);
                out.write(key);
                ByteUtils.writeVarint(valueBytes, out);
                record.copyRemaining(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteBuffer written = sink.buffer().flip();
        DefaultRecordBatch.writeHeader(
                written.duplicate(),
                batch.baseOffset(),
                (int) (batch.lastOffset() - batch.baseOffset()),
                written.limit(),
                batch.magic(),
                batch.compressionType(),
                batch.timestampType(),
                baseTimestamp,
                maxTimestamp,
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.isTransactional(),
                false,
                hasHorizon,
                batch.partitionLeaderEpoch(),
                count);
        return written.slice();
    }

    private boolean isMarkerOrAborted(RecordBatch batch) {
        if (batch.isControlBatch()) {
            return true;
        }
        TreeMap<Long, Long> abortedRanges =
                batch.isTransactional() ? aborted.get(batch.producerId()) : null;
        Map.Entry<Long, Long> range =
                abortedRanges == null ? null : abortedRanges.floorEntry(batch.baseOffset());
        return range != null && batch.baseOffset() <= range.getValue();
    }

    private boolean shouldRetain(RecordBatch batch, long offset, byte[] key, boolean hasValue) {
        return offsetMap.isLatest(ByteBuffer.wrap(key), offset)
                && (hasValue || nowMs < batch.deleteHorizonMs().orElse(Long.MAX_VALUE));
    }
}
