package io.mainstay.kernel.group.log;

import io.mainstay.kernel.journal.Journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Consecutive batches that another replica has requested outside of raft.
public record CommittedBatches(List<BatchRef> batches, Journal journal) {
    public static final int MAX_BYTES = 512 << 10;

    /// Selects the batches of one response, but at least one if there is any.
    ///
    /// @param to exclusive
    public static CommittedBatches select(JournalRaftLog log, Journal journal, long from, long to) {
        List<BatchRef> batches = new ArrayList<>();
        int bytes = 0;
        for (BatchRef batch = log.batchContaining(from);
                batch != null
                        && batch.lastOffset < to
                        && (bytes == 0 || bytes + batch.bytes <= MAX_BYTES);
                batch = log.batchContaining(batch.lastOffset + 1)) {
            batches.add(batch);
            bytes += batch.bytes;
        }
        return new CommittedBatches(batches, journal);
    }

    /// Returns the next part of the bytes; only a single large batch has more than one. Blocks.
    ///
    /// @param position the number of bytes that the caller has received
    public ByteBuffer read(int position) throws IOException {
        ByteBuffer joined =
                ByteBuffer.allocate(batches.stream().mapToInt(batch -> batch.bytes).sum());
        for (BatchRef batch : batches) {
            joined.put(batch.records(journal).buffer());
        }
        return joined.slice(position, Math.min(MAX_BYTES, joined.position() - position));
    }
}
