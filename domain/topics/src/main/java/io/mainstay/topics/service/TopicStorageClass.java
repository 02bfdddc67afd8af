package io.mainstay.topics.service;

import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

/// Chooses the storage class of a topic, so that a sealed segment's records expire together.
final class TopicStorageClass {
    /// Above the classes of queues.
    private static final long FIRST = 1L << 32;

    private static final int CLASSES_BY_TOPIC = 8;

    private TopicStorageClass() {}

    /// @param topic null if this node does not know it
    static long of(@Nullable TopicView topic) {
        if (topic == null) {
            return FIRST;
        }
        long retentionMs = topic.number(TopicSetting.RETENTION_MS);
        if (retentionMs < 0
                || topic.isCompacted()
                || topic.number(TopicSetting.RETENTION_BYTES) >= 0) {
            // The lifetime of its records depends on its own traffic.
            return FIRST + topic.number() % CLASSES_BY_TOPIC;
        }
        // Rounded down to three significant bits, which bounds the number of classes.
        long seconds = retentionMs / 1_000;
        return FIRST + CLASSES_BY_TOPIC + (seconds & -Long.highestOneBit(seconds >> 2));
    }
}
