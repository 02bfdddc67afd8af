package io.mainstay.topics.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// Identifies a share-partition: one topic partition as consumed by one share group.
///
/// @param partition the partition id, see [TopicView#partitionId]
@Encoded
public record ShareGroupPartition(String group, long partition)
        implements Comparable<ShareGroupPartition> {

    public static final FieldCodec<ShareGroupPartition> CODEC =
            FieldCodec.of(ShareGroupPartition.class);

    @Override
    public int compareTo(ShareGroupPartition other) {
        int byGroup = group.compareTo(other.group);
        return byGroup == 0 ? Long.compare(partition, other.partition) : byGroup;
    }
}
