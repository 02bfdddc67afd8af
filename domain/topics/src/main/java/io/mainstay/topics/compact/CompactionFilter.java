package io.mainstay.topics.compact;

import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.view.AbortedTransactionEntry;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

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
        this.deleteHorizonMs = nowMs + Math.min(deleteRetentionMs, Long.MAX_VALUE - nowMs);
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
        for (RecordBatch records : MemoryRecords.readableRecords(batch.duplicate()).batches()) {
            if (isMarkerOrAborted(records)) {
                continue;
            }
            Integer count = records.countOrNull();
            if (count != null && count > offsetMap.remainingCapacity()) {
                return false;
            }
            try (CloseableIterator<Record> each = records(records)) {
                while (each.hasNext()) {
                    Record record = each.next();
                    if (record.hasKey()) {
                        offsetMap.put(record.key(), record.offset());
                    }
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
        try (CloseableIterator<Record> each = records(batch)) {
            while (each.hasNext()) {
                Record record = each.next();
                if (shouldRetain(batch, record)) {
                    kept++;
                    keepsTombstone |= !record.hasValue();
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
        return rewrite(batch, horizonMs);
    }

    private ByteBuffer rewrite(RecordBatch batch, long horizonMs) {
        boolean appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        MemoryRecordsBuilder builder =
                new MemoryRecordsBuilder(
                        new ByteBufferOutputStream(batch.sizeInBytes()),
                        batch.magic(),
                        Compression.of(batch.compressionType()).build(),
                        batch.timestampType(),
                        batch.baseOffset(),
                        appendTime ? batch.maxTimestamp() : RecordBatch.NO_TIMESTAMP,
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        batch.isTransactional(),
                        false,
                        batch.partitionLeaderEpoch(),
                        Integer.MAX_VALUE,
                        horizonMs);
        try (builder;
                CloseableIterator<Record> each = records(batch)) {
            while (each.hasNext()) {
                Record record = each.next();
                if (shouldRetain(batch, record)) {
                    builder.append(record);
                }
            }
            builder.overrideLastOffset(batch.lastOffset());
            return builder.build().buffer();
        }
    }

    private static CloseableIterator<Record> records(RecordBatch batch) {
        return batch.streamingIterator(
                BufferSupplier.NO_CACHING, BatchRules.MAX_DECOMPRESSED_RECORD_BYTES);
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

    private boolean shouldRetain(RecordBatch batch, Record record) {
        return record.hasKey()
                && offsetMap.isLatest(record.key(), record.offset())
                && (record.hasValue() || nowMs < batch.deleteHorizonMs().orElse(Long.MAX_VALUE));
    }
}
