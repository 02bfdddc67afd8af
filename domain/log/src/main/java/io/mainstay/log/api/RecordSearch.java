package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// What people ask for who look into a partition. Nobody's place moves, and records of transactions
/// that are open or were given up show, too.
///
/// @param offset from which on
/// @param sinceMs Unix time from which on, in place of `offset`; -1: `offset` says it
/// @param key that records have; `null`: any
/// @param maxRecords records
/// @param maxFieldBytes of a key, a value or a header that are given
public record RecordSearch(
        TopicView topic,
        int partition,
        long offset,
        long sinceMs,
        byte @Nullable [] key,
        int maxRecords,
        int maxFieldBytes) {

    /// @param next from where on nobody looked: records may follow there
    /// @param error why there is nothing, a sentence; empty if all went well
    public record Result(List<RecordPreview> records, long next, String error) {}

    /// @param timeMs its Unix time
    /// @param key the first bytes of it; `null`: it has none. `value` likewise, which then deletes the key
    /// @param bytes of the whole value
    public record RecordPreview(
            long offset,
            long timeMs,
            byte @Nullable [] key,
            byte @Nullable [] value,
            int bytes,
            List<Header> headers) {}

    public record Header(String name, byte @Nullable [] value) {}
}
