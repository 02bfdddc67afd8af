package io.mainstay.topics.api;

/// Identifies a share-partition: one topic partition as consumed by one share group.
///
/// @param partition the partition id, see [TopicView#partitionId]
public record ShareGroupPartition(String group, long partition)
        implements Comparable<ShareGroupPartition> {

    @Override
    public int compareTo(ShareGroupPartition other) {
        int byGroup = group.compareTo(other.group);
        return byGroup == 0 ? Long.compare(partition, other.partition) : byGroup;
    }
}
