package io.mainstay.head.http.topics;

/// A topic, with the size of one replica of each partition.
///
/// @param unavailablePartitions the partitions that count with their last known size, or not at all
record TopicJson(
        String name,
        int partitions,
        long records,
        long bytes,
        int replicationFactor,
        int unavailablePartitions) {}
