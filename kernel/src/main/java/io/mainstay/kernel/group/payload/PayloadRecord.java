package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A journal record that holds the payloads of an address range: a log batch, or a block of
/// payloads that compaction copied to the journal's end. An *address* is a byte position in the
/// concatenation of a raft group's entries. Thread-safe.
public sealed interface PayloadRecord extends PayloadSpan permits PayloadExtent, PayloadBlock {

    /// The journal position at which the record ends.
    long recordEnd();

    int dataBytes();

    @Override
    default long firstRecordEnd() {
        return recordEnd();
    }

    @Override
    default long position() {
        return recordEnd() - dataBytes() - JournalRaftLog.RECORD_OVERHEAD_BYTES;
    }

    /// Returns the bytes if they are in memory, else `null`.
    @Nullable ByteBuffer cached(long address, int bytes);

    /// Loads the record's content from memory or from the journal, which verifies its checksum.
    Content load(Journal journal) throws IOException;

    /// See [io.mainstay.kernel.group.PayloadStore#unchecked].
    @Nullable UncheckedRange unchecked(Journal journal, long address, int bytes);

    static ByteBuffer read(PayloadRecord journalRecord, Journal journal) throws IOException {
        ByteBuffer data = ByteBuffer.allocate(journalRecord.dataBytes());
        journal.read(journalRecord.recordEnd(), data);
        return data.flip();
    }

    /// The content of a record, loaded into memory.
    interface Content {
        /// @throws IOException if the record does not contain these bytes
        ByteBuffer slice(long address, int bytes) throws IOException;
    }
}
