package io.mainstay.kernel.group.log;

import org.apache.kafka.common.memory.MemoryPool;

import java.nio.ByteBuffer;

/// Allocates the buffers for the raft engine's batches. Each batch gets a new buffer of its
/// expected size, because [JournalRaftLog] keeps the buffer. Reusing buffers would cost a copy of
/// every batch. Confined to the driver thread.
public final class BatchMemoryPool implements MemoryPool {

    /// Buffer size for the engine's control records. The largest of them lists all voters.
    private static final int CONTROL_BYTES = 16 << 10;

    /// Size of the batch header that precedes the entries.
    private static final int HEADER_BYTES = 64;

    /// Max bytes of framing that the engine adds to an entry.
    private static final int ENTRY_OVERHEAD_BYTES = 24;

    private int nextBatchBytes = CONTROL_BYTES;

    /// Sizes the next buffer for the given number of entries and their total bytes.
    public void sizeNextBatch(int entries, int bytes) {
        nextBatchBytes = HEADER_BYTES + entries * ENTRY_OVERHEAD_BYTES + bytes;
    }

    /// Sizes the next buffer for one of the engine's control batches.
    public void sizeNextControlBatch() {
        nextBatchBytes = CONTROL_BYTES;
    }

    @Override
    public ByteBuffer tryAllocate(int max) {
        return ByteBuffer.allocate(Math.min(max, nextBatchBytes));
    }

    @Override
    public void release(ByteBuffer buffer) {
        // The log keeps the buffer.
    }

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
