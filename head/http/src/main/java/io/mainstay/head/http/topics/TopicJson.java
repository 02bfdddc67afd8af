package io.mainstay.head.http.topics;

/// A topic, with the size of one replica of each partition.
///
/// @param replicas the fewest replicas that a partition has
/// @param unavailablePartitions the partitions that count with their last known size, or not at all
/// @param groups the consumer groups with an offset in the topic; -1 if unknown, like the lags
/// @param lag the highest lag of these groups, in records
/// @param lagMs their highest lag in time
record TopicJson(
        String name,
        int partitions,
        long records,
        long bytes,
        int replicationFactor,
        int replicas,
        int unavailablePartitions,
        int groups,
        long lag,
        long lagMs) {}
