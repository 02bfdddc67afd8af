package io.mainstay.topics.api;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A request to create, delete, grow or configure a topic.
public sealed interface TopicChange {

    String name();

    /// @param partitions at least 1
    /// @param replicationFactor 0 for the default; see [ReplicationStatus#effectiveFactor]
    record Create(String name, int partitions, Map<String, String> settings, int replicationFactor)
            implements TopicChange {
        public Create(String name, int partitions, Map<String, String> settings) {
            this(name, partitions, settings, 0);
        }

        public Create withFactor(int factor) {
            return new Create(name, partitions, settings, factor);
        }
    }

    /// Deletes the topic with all its records.
    record Delete(String name) implements TopicChange {}

    /// Adds partitions. Existing records do not move, so a key may map to another partition than
    /// before.
    ///
    /// @param partitions the new total, which must exceed the current count
    record Grow(String name, int partitions) implements TopicChange {}

    /// @param settings the settings to change; a `null` value restores the default
    record Configure(String name, Map<String, @Nullable String> settings) implements TopicChange {}
}
