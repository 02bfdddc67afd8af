package io.mainstay.head.http.topics;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A record of a topic.
///
/// @param key text, or hex with the prefix 0x if it is not UTF-8
/// @param bytes size of the whole value
/// @param payload `null` for a tombstone
record TopicRecordJson(
        long offset,
        long timeMs,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String key,
        int bytes,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String payload,
        String encoding,
        boolean truncated,
        Map<String, @Nullable String> headers) {}
