package io.mainstay.kernel.journal;

/// A snapshot of the journal's stats, which may be stale when it is read.
///
/// @param end the end position of the last record
/// @param synced the position below which everything is durable
/// @param segments the number of files in use
/// @param spareSegments the number of preallocated files
/// @param segmentBytes the size of one file
/// @param syncs the number of fdatasync calls in this process
/// @param syncNanos the time spent in those calls
/// @param bytesCutAtStart the bytes of unsynced tail that were truncated at startup
public record JournalStats(
        long end,
        long synced,
        int segments,
        int spareSegments,
        int segmentBytes,
        long records,
        long syncs,
        long syncNanos,
        long bytesCutAtStart,
        boolean full,
        boolean failed) {
    /// Returns the sequence number of the oldest segment.
    public long oldestSegment() {
        return end / segmentBytes - segments + 1;
    }
}
