package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// One record of the journal with bodies of a range of addresses: a batch of the log, or what was moved out of older records. Any thread.
sealed interface PayloadRecord extends PayloadSpan permits PayloadExtent, PayloadBlock {

    /// Where the record ends in the journal.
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

    /// The bytes if they are in memory.
    @Nullable ByteBuffer cached(long address, int bytes);

    /// The record's payload, from memory or from the journal, which checks it.
    Content load(Journal journal) throws IOException;

    /// See [PayloadStore#unchecked].
    @Nullable UncheckedRange unchecked(Journal journal, long address, int bytes);

    static ByteBuffer read(PayloadRecord journalRecord, Journal journal) throws IOException {
        ByteBuffer data = ByteBuffer.allocate(journalRecord.dataBytes());
        journal.read(journalRecord.recordEnd(), data);
        return data.flip();
    }

    /// Bodies in memory.
    interface Content {
        /// @throws IOException if it does not hold them
        ByteBuffer slice(long address, int bytes) throws IOException;
    }
}
