package io.mainstay.topics.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// An operator's request to browse a partition. It changes no committed offset, and also returns
/// records of open and aborted transactions.
///
/// @param offset the offset to start at
/// @param sinceMs the Unix time to start at instead of `offset`; -1 to use `offset`
/// @param key the key that records must have; `null` for any
/// @param maxRecords the maximum number of records to return
/// @param maxFieldBytes keys, values and header values are truncated to this length
public record RecordSearch(
        TopicView topic,
        int partition,
        long offset,
        long sinceMs,
        byte @Nullable [] key,
        int maxRecords,
        int maxFieldBytes) {

    /// @param next the first offset that was not scanned; more matches may follow
    /// @param error an error message; empty on success
    public record Result(List<RecordPreview> records, long next, String error) {}

    /// @param timeMs the record's timestamp, in Unix time
    /// @param key the first bytes of the key, or `null` if there is none. Likewise `value`, where
    ///     `null` is a tombstone
    /// @param bytes the size of the whole value
    /// @param truncated whether any part of the key, the value or the headers is missing
    public record RecordPreview(
            long offset,
            long timeMs,
            byte @Nullable [] key,
            byte @Nullable [] value,
            int bytes,
            List<Header> headers,
            boolean truncated) {}

    public record Header(String name, byte @Nullable [] value) {}
}
