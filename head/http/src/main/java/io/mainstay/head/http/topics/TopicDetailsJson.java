package io.mainstay.head.http.topics;

import java.util.List;
import java.util.Map;

/// The partitions and settings of a topic.
///
/// @param changed the settings that were set explicitly
/// @param settings all effective settings
record TopicDetailsJson(
        String name,
        String id,
        int replicationFactor,
        List<PartitionJson> partitions,
        Map<String, String> changed,
        Map<String, String> settings) {}
