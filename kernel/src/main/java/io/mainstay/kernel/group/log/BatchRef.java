package io.mainstay.kernel.group.log;

import io.mainstay.kernel.journal.Journal;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The location of one batch of a raft log in the journal. Batches at the tail of the log also keep
/// their bytes in memory until they are applied.
public final class BatchRef {

    public final long baseOffset;
    public final long lastOffset;
    public final int epoch;
    public final boolean control;
    public final long recordEnd;
    public final int bytes;
    private volatile @Nullable ByteBuffer cached;

    BatchRef(
            long baseOffset,
            long lastOffset,
            int epoch,
            boolean control,
            long recordEnd,
            int bytes,
            @Nullable ByteBuffer cached) {
        this.baseOffset = baseOffset;
        this.lastOffset = lastOffset;
        this.epoch = epoch;
        this.control = control;
        this.recordEnd = recordEnd;
        this.bytes = bytes;
        this.cached = cached;
    }

    /// Wraps a verified batch that is not in the local journal.
    public static BatchRef inMemory(RecordBatch batch, ByteBuffer bytes) {
        return new BatchRef(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.partitionLeaderEpoch(),
                batch.isControlBatch(),
                0,
                bytes.remaining(),
                bytes);
    }

    public boolean isInJournal() {
        return recordEnd > 0;
    }

    public MemoryRecords records(Journal journal) throws IOException {
        ByteBuffer memory = cached;
        if (memory != null) {
            return MemoryRecords.readableRecords(memory.duplicate());
        }
        ByteBuffer read = ByteBuffer.allocate(bytes);
        journal.read(recordEnd, read);
        return MemoryRecords.readableRecords(read.flip());
    }

    public boolean isInMemory() {
        return cached != null;
    }

    void evictBytes() {
        cached = null;
    }
}
