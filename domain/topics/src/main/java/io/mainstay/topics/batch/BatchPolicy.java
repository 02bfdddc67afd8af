package io.mainstay.topics.batch;

import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.compress.Compression;
import org.jspecify.annotations.Nullable;

/// The settings of a topic that decide whether a batch is accepted, and how it is stored.
///
/// @param maxRecordBytes the limit for one record of a compressed batch, after decompression
/// @param maxBeforeMs how far a record's timestamp may be in the past
/// @param maxAfterMs how far it may be in the future
/// @param compression the codec of stored batches; `null` keeps the producer's
public record BatchPolicy(
        int maxBatchBytes,
        int maxRecordBytes,
        boolean requiresKeys,
        boolean logAppendTime,
        long maxBeforeMs,
        long maxAfterMs,
        @Nullable Compression compression) {

    public static BatchPolicy of(TopicView topic) {
        return new BatchPolicy(
                Math.clamp(
                        topic.number(TopicSetting.MAX_MESSAGE_BYTES),
                        0,
                        BatchRules.MAX_BATCH_BYTES),
                (int)
                        Math.min(
                                topic.number(TopicSetting.MAX_DECOMPRESSED_MESSAGE_BYTES),
                                BatchRules.MAX_DECOMPRESSED_RECORD_BYTES),
                topic.isCompacted(),
                topic.setting(TopicSetting.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime"),
                bound(topic, TopicSetting.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
                bound(topic, TopicSetting.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
                topic.legacy() ? null : compression(topic));
    }

    private static long bound(TopicView topic, TopicSetting setting) {
        long ms = topic.legacy() ? -1 : topic.number(setting);
        return ms < 0 ? Long.MAX_VALUE : ms;
    }

    private static @Nullable Compression compression(TopicView topic) {
        return switch (topic.setting(TopicSetting.COMPRESSION_TYPE)) {
            case "uncompressed" -> Compression.NONE;
            case "snappy" -> Compression.snappy().build();
            case "gzip" ->
                    Compression.gzip().level((int) topic.number(TopicSetting.GZIP_LEVEL)).build();
            case "lz4" ->
                    Compression.lz4().level((int) topic.number(TopicSetting.LZ4_LEVEL)).build();
            case "zstd" ->
                    Compression.zstd().level((int) topic.number(TopicSetting.ZSTD_LEVEL)).build();
            default -> null;
        };
    }

    /// Whether a record's timestamp is within the bounds.
    boolean allows(long timestamp, long nowMs) {
        return timestamp >= nowMs - maxBeforeMs
                ? timestamp <= nowMs || timestamp - nowMs <= maxAfterMs
                : maxBeforeMs == Long.MAX_VALUE;
    }
}
