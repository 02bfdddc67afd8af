package io.mainstay.topics.api;

import io.mainstay.common.codec.Encoded;

import java.util.List;

/// The partitions of one topic that a member of a consumer group currently holds.
///
/// @param member the member id
@Encoded
public record PartitionAssignment(
        String group, String member, String topic, List<Integer> partitions) {}
