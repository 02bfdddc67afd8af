package io.mainstay.log.api;

/// One partition of a topic for one share group.
///
/// @param partition its id, see [TopicView#partitionId]
public record ShareGroupPartition(String group, long partition) implements Comparable<ShareGroupPartition> {

    @Override
    public int compareTo(ShareGroupPartition other) {
        int byGroup = group.compareTo(other.group);
        return byGroup == 0 ? Long.compare(partition, other.partition) : byGroup;
    }
}
