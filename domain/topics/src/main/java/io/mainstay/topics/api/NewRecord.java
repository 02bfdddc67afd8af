package io.mainstay.topics.api;

import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A record for [TopicStore#produce].
///
/// @param partition -1 to choose it as Kafka's Java producer does
/// @param value `null` for a tombstone
public record NewRecord(
        int partition,
        long timeMs,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordSearch.Header> headers) {

    /// @param outcome if the record is stored, the base offset is its own offset
    public record Produced(int partition, Result<AppendedBatch> outcome) {}
}
