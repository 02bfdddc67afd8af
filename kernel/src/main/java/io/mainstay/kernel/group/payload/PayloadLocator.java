package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.journal.Journal;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Finds the journal positions of payloads in log batches. Fastest in address order. Not thread-safe.
public final class PayloadLocator {
    /// @param bytes valid until the next read
    public record Located(long position, ByteBuffer bytes) {}

    interface RecordLookup {
        @Nullable PayloadRecord at(long address);
    }

    private final Journal journal;
    private final RecordLookup records;
    private @Nullable PayloadExtent extent;

    /// The content of `extent`, in `buffer`.
    private PayloadExtent.@Nullable IndexedBatch content;

    private ByteBuffer buffer = ByteBuffer.allocate(0);

    PayloadLocator(Journal journal, RecordLookup records) {
        this.journal = journal;
        this.records = records;
    }

    /// Returns a position within a payload's journal record, or -1 if it was relocated or released.
    public long recordPosition(long address) {
        PayloadExtent found = find(address);
        return found == null ? -1 : found.recordEnd() - 1;
    }

    /// Reads and verifies a payload as the file has it. Returns null if it is not intact there. May block.
    public @Nullable Located read(long address, int bytes) {
        PayloadExtent found = find(address);
        if (found == null) {
            return null;
        }
        try {
            if (content == null) {
                content = load(found);
            }
        } catch (IOException reportedByOrdinaryRead) {
            return null;
        }
        return new Located(
                Journal.payloadPosition(found.recordEnd(), found.dataBytes())
                        + content.positionOf(address),
                content.slice(address, bytes));
    }

    private PayloadExtent.IndexedBatch load(PayloadExtent batch) throws IOException {
        if (buffer.capacity() < batch.dataBytes()) {
            buffer = ByteBuffer.allocate(batch.dataBytes());
        }
        journal.read(batch.recordEnd(), buffer.clear().limit(batch.dataBytes()));
        return PayloadExtent.IndexedBatch.of(
                batch.start(), MemoryRecords.readableRecords(buffer.flip()));
    }

    private @Nullable PayloadExtent find(long address) {
        if (extent == null || address < extent.start() || address >= extent.end()) {
            extent = records.at(address) instanceof PayloadExtent found ? found : null;
            content = null;
        }
        return extent;
    }
}
