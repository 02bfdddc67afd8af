package io.mainstay.kernel.journal;

import io.mainstay.common.LatencyHistogram;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The write-ahead log of a node: the log entries, votes and truncations of all its raft groups, in
/// the order in which they happened.
///
/// A *position* is a byte index into the concatenation of all segments; it only grows. Any driver
/// may append, but the records of a group come from one thread at a time. One thread at a time
/// calls [#sync()], concurrently with appends. Any thread may read.
///
/// [SegmentedJournal] describes the layout, the durability rules, and how corruption is
/// distinguished from a torn tail.
public interface Journal extends AutoCloseable {

    /// Appends one record and returns its end position. The record is durable once [#synced()]
    /// reaches that position. The payload is consumed before return.
    ///
    /// @throws JournalFullException if the record would use the disk reserve and `fromReserve` is
    ///     false; nothing was written
    /// @throws JournalFailedException if a write or sync has failed in this process
    long append(
            RecordType type,
            int group,
            long baseOffset,
            long lastOffset,
            int epoch,
            ByteBuffer payload,
            boolean fromReserve);

    /// Returns the end position of the last appended record.
    long end();

    /// Returns the end position of a group's last record, or 0 if it has none.
    long endOf(int group);

    /// Returns the position below which everything is durable.
    long synced();

    /// Makes everything flushed before the call durable and returns [#synced()]. Sync thread only.
    /// After a failure the journal rejects writes until the process restarts.
    long sync() throws IOException;

    /// Moves segment preallocation from [#sync], whose callers would wait for it, to [#preallocate]
    /// on a separate thread.
    ///
    /// @param onDue called on the sync thread when [#preallocate] should run
    void enableAsyncPreallocation(Runnable onDue);

    /// Preallocates part of the next segment file if that is due. Called by one thread,
    /// concurrently with appends and syncs. That thread must have stopped before the journal is
    /// closed.
    void preallocate();

    /// Writes all appended records to the operating system, so that the next [#sync()] covers them.
    void flush();

    /// Reads the whole payload of the record that ends at `recordEnd` (the result of [#append])
    /// into `target`, whose remaining size must equal the payload's. The record must be flushed and
    /// not released. Callable on any thread.
    ///
    /// @throws CorruptJournalException if the record is corrupt; corrupt bytes are never served
    void read(long recordEnd, ByteBuffer target) throws IOException;

    /// Creates a hard link to a segment file. While a link exists, the file is not reused, so its
    /// synced records stay readable after they are released. Callable on any thread.
    ///
    /// @param sequence a position in the segment, divided by [JournalStats#segmentBytes]
    /// @return false if the segment was recycled, or the disk has no hard links
    boolean linkSegment(long sequence, String name) throws IOException;

    /// Deletes a spare file, unless it is the last one, for work that will free more space. Returns
    /// whether it did. Callable on any thread.
    boolean deleteSpare() throws IOException;

    /// Returns the position of the first payload byte of a record.
    static long payloadPosition(long recordEnd, int payloadBytes) {
        return recordEnd - RecordFormat.recordBytes(payloadBytes) + RecordFormat.HEADER_BYTES;
    }

    /// Returns a range of a record's payload. Callable on any thread.
    ///
    /// @param payloadBytes the payload size of the whole record, which ends at `recordEnd`
    /// @param from the start of the range within the payload
    /// @return null if the record's segment was recycled, or if this journal reads only whole
    ///     records
    default @Nullable UncheckedRange payloadRange(
            long recordEnd, int payloadBytes, int from, int bytes) {
        return null;
    }

    /// Declares that `group` no longer needs anything before `position`. Segments that no group
    /// needs are recycled.
    void release(int group, long position);

    /// Whether released segments wait to be recycled, which each [#flush] advances. Never blocks.
    boolean hasReleasedSegments();

    /// Calls `replay` for each intact record in order, from the oldest retained segment. Called
    /// once, before the first append.
    ///
    /// @throws CorruptJournalException if there is corruption below the highest sync mark; the
    ///     message gives file, position and range
    void replay(ReplayHandler replay) throws IOException;

    /// Returns the position at which a replay of `group` alone must start.
    long firstNeededPosition(int group);

    /// Calls `replay` for each record of `group` in order, from the segment that contains `from` up
    /// to the synced position `to`. Appends and syncs continue concurrently, but the group must not
    /// release anything meanwhile. Callable on any thread.
    ///
    /// @throws CorruptJournalException if a record below `to` is unreadable; the message gives
    ///     file, position and range
    void replay(int group, long from, long to, ReplayHandler replay) throws IOException;

    /// Calls `replay` for each record of all groups in order, from the oldest segment up to the
    /// synced position `to`. Appends and syncs continue concurrently, and the segments must be
    /// [retained][#retainSegments] meanwhile. Callable on any thread.
    ///
    /// @throws CorruptJournalException if a record below `to` is unreadable; the message gives
    ///     file, position and range
    void replay(long to, ReplayHandler replay) throws IOException;

    /// Suspends or resumes the recycling of released segments, for as long as they are being read.
    void retainSegments(boolean retain);

    /// Writes the clean-stop mark, syncs and closes.
    @Override
    void close() throws IOException;

    /// Whether a write or sync has failed. The journal then rejects all records.
    boolean hasFailed();

    /// Whether free disk space is below the watermark. The journal then accepts only records that
    /// may use the reserve.
    boolean isFull();

    /// Whether free disk space is below the watermark plus the [reserve][JournalConfig#reserveBytes].
    /// The journal still accepts all records until it [is full][#isFull].
    boolean isLow();

    /// Updates [#isFull] and [#isLow]. The journal notices a full disk only when it syncs, so call this before
    /// writing much to other files. Any thread.
    void checkFreeSpace();

    JournalStats stats();

    /// Returns the durations of the syncs in this process.
    LatencyHistogram syncLatency();

    /// Receives each record during a replay. `payload` is valid only during the call.
    interface ReplayHandler {
        void onRecord(
                RecordType type,
                int group,
                long baseOffset,
                long lastOffset,
                int epoch,
                long recordEnd,
                ByteBuffer payload);

        /// Receives a durable record with an intact header and a corrupt payload. Returns true if
        /// recovery does not need the record: it is then skipped, and later reads of it fail.
        /// Otherwise the replay fails.
        default boolean onCorruptRecord(
                RecordType type,
                int group,
                long baseOffset,
                long lastOffset,
                int epoch,
                long recordEnd,
                ByteBuffer payload) {
            return false;
        }
    }

    /// Whether a follower can append entries of this size, and still leave room for the small records
    /// that elections need. Any thread.
    boolean hasRoomToReplicate(int bytes);

    /// Whether the disk has less free space than one segment takes. Any thread.
    boolean isExhausted();

    /// Whether a job may write to the disk that releases `retainedBytes` of the journal when it
    /// ends. It may go below the watermark by that much, but leaves room for the next segment. Any thread.
    boolean hasRoomToRelease(long retainedBytes);

    /// Free disk space is below the watermark. Retry once space has been freed.
    final class JournalFullException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public JournalFullException(String message) {
            super(message);
        }
    }

    /// The journal rejects all records until the process restarts.
    final class JournalFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public JournalFailedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /// Data below the sync mark is corrupt or missing.
    final class CorruptJournalException extends IOException {
        private static final long serialVersionUID = 1L;

        public CorruptJournalException(String message) {
            super(message);
        }
    }
}
