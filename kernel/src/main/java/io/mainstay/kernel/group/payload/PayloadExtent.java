package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.UncheckedRange;

import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The address range that the entries of one log batch cover, and the batch's location in the
/// journal. An *address* is a byte position in the concatenation of a raft group's entries.
final class PayloadExtent implements PayloadRecord {

    /// Min framing that the engine adds to an entry: length, attributes, timestamp, offset, null
    /// key and value length before it, and the header count after it.
    private static final int MIN_ENTRY_OVERHEAD_BYTES = 7;

    private static final int ENTRY_TRAILER_BYTES = 1;

    private final long start;
    private final long end;
    private final long recordEnd;
    private final int batchBytes;
    private final long lastOffset;
    private volatile @Nullable IndexedBatch batch;

    /// @param lastOffset the last offset of the batch
    /// @param batch the bytes, which stay in memory until [#evict]
    PayloadExtent(
            long start,
            long end,
            long recordEnd,
            int batchBytes,
            long lastOffset,
            @Nullable IndexedBatch batch) {
        this.start = start;
        this.end = end;
        this.recordEnd = recordEnd;
        this.batchBytes = batchBytes;
        this.lastOffset = lastOffset;
        this.batch = batch;
    }

    /// Creates an extent whose batch is cached.
    ///
    /// @param start address of the first entry
    static PayloadExtent of(long start, BatchRef ref, MemoryRecords records) {
        IndexedBatch batch = IndexedBatch.of(start, records);
        return new PayloadExtent(
                start,
                start + batch.length,
                ref.recordEnd,
                records.buffer().remaining(),
                ref.lastOffset,
                batch);
    }

    /// Returns the total bytes of the entries of a batch.
    static int length(MemoryRecords records) {
        int length = 0;
        for (RecordBatch one : records.batches()) {
            for (Record record : one) {
                length += record.valueSize();
            }
        }
        return length;
    }

    @Override
    public long start() {
        return start;
    }

    @Override
    public long end() {
        return end;
    }

    @Override
    public long recordEnd() {
        return recordEnd;
    }

    @Override
    public int dataBytes() {
        return batchBytes;
    }

    long lastOffset() {
        return lastOffset;
    }

    void evict() {
        batch = null;
    }

    boolean isEvicted() {
        return batch == null;
    }

    @Override
    public @Nullable ByteBuffer cached(long address, int bytes) {
        IndexedBatch inMemory = batch;
        return inMemory == null ? null : inMemory.slice(address, bytes);
    }

    @Override
    public Content load(Journal journal) throws IOException {
        IndexedBatch inMemory = batch;
        return inMemory == null
                ? IndexedBatch.of(
                        start, MemoryRecords.readableRecords(PayloadRecord.read(this, journal)))
                : inMemory;
    }

    /// See [io.mainstay.kernel.group.PayloadStore#unchecked]. Supported only for a batch with one
    /// entry: locating entries among several requires reading the whole batch.
    @Override
    public @Nullable UncheckedRange unchecked(Journal journal, long address, int bytes) {
        int overhead = batchBytes - (int) (end - start);
        if (overhead >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD + 2 * MIN_ENTRY_OVERHEAD_BYTES) {
            return null;
        }
        int from = overhead - ENTRY_TRAILER_BYTES + (int) (address - start);
        return journal.payloadRange(recordEnd, batchBytes, from, bytes);
    }

    /// Reads a payload from a corrupt batch; null if it cannot be located.
    @Nullable ByteBuffer sliceUnchecked(Journal journal, long address, int bytes) {
        UncheckedRange range = journal.payloadRange(recordEnd, batchBytes, 0, batchBytes);
        ByteBuffer raw = ByteBuffer.allocate(batchBytes);
        try {
            return range != null && range.copyTo(raw)
                    ? IndexedBatch.of(start, MemoryRecords.readableRecords(raw.clear()))
                            .slice(address, bytes)
                    : null;
        } catch (RuntimeException corruptLengths) {
            return null;
        }
    }

    /// The bytes of a batch and an index of its entries.
    ///
    /// @param start address of the first entry
    /// @param length total bytes of the entries
    /// @param entries two ints per entry: its address relative to `start`, and its position in the
    ///     batch
    record IndexedBatch(long start, int length, ByteBuffer bytes, int[] entries)
            implements Content {

        static IndexedBatch of(long start, MemoryRecords records) {
            ByteBuffer batch = records.buffer();
            int[] entries = new int[2];
            int size = 0;
            int length = 0;
            for (RecordBatch one : records.batches()) {
                for (Record record : one) {
                    ByteBuffer value = record.value();
                    if (size == entries.length) {
                        entries = Arrays.copyOf(entries, 2 * size);
                    }
                    entries[size++] = length;
                    entries[size++] = positionIn(batch, value);
                    length += value.remaining();
                }
            }
            return new IndexedBatch(
                    start,
                    length,
                    batch,
                    size == entries.length ? entries : Arrays.copyOf(entries, size));
        }

        private static int positionIn(ByteBuffer batch, ByteBuffer value) {
            return value.arrayOffset() + value.position() - batch.arrayOffset() - batch.position();
        }

        @Override
        public ByteBuffer slice(long address, int count) {
            return bytes.slice(positionOf(address), count);
        }

        /// Returns the position of an address in the batch.
        int positionOf(long address) {
            int wanted = (int) (address - start);
            int low = 0;
            int high = entries.length / 2 - 1;
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                if (entries[2 * middle] <= wanted) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return entries[2 * low + 1] + wanted - entries[2 * low];
        }
    }
}
