package io.mainstay.kernel.group;

import org.apache.kafka.common.memory.MemoryPool;

import java.nio.ByteBuffer;

/// Memory for the batches that a group's engine makes: a new buffer for each, as large as the batch
/// will be, because [JournalRaftLog] keeps it as it is. A pool would want its buffers back, and
/// each batch would be copied out of them. Driver thread.
final class BatchMemoryPool implements MemoryPool {

    /// Of the engine's own control records, of which the largest names all voters.
    private static final int CONTROL_BYTES = 16 << 10;

    /// In front of the entries.
    private static final int HEADER_BYTES = 64;

    /// What the engine writes around an entry, at most.
    private static final int ENTRY_OVERHEAD_BYTES = 24;

    private int nextBatchBytes = CONTROL_BYTES;

    /// The next batch has so many entries, of so many bytes together.
    void sizeNextBatch(int entries, int bytes) {
        nextBatchBytes = HEADER_BYTES + entries * ENTRY_OVERHEAD_BYTES + bytes;
    }

    /// The next batch is one of the engine's own.
    void sizeNextControlBatch() {
        nextBatchBytes = CONTROL_BYTES;
    }

    @Override
    public ByteBuffer tryAllocate(int max) {
        return ByteBuffer.allocate(Math.min(max, nextBatchBytes));
    }

    @Override
    public void release(ByteBuffer buffer) {
        // The log has it.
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
