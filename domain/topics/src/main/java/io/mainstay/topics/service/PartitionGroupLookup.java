package io.mainstay.topics.service;

import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// Finds the raft group that stores a partition on this node.
///
/// @param groups the data raft groups with a local replica, by group id
record PartitionGroupLookup(Map<Integer, PartitionRaftGroup> groups) {

    /// Returns `null` if the partition does not exist or has no replica on this node.
    @Nullable PartitionRaftGroup localGroup(TopicView topic, int partition) {
        return topic.hasPartition(partition) ? groups.get(topic.raftGroups().get(partition)) : null;
    }

    /// Returns `null` unless this node leads the partition.
    @Nullable PartitionRaftGroup ledGroup(TopicView topic, int partition) {
        PartitionRaftGroup group = localGroup(topic, partition);
        return group == null || !group.isLeader() ? null : group;
    }

    /// Returns `null` unless the local replica [serves requests][PartitionRaftGroup#isServing].
    @Nullable PartitionRaftGroup servingGroup(TopicView topic, int partition) {
        PartitionRaftGroup group = localGroup(topic, partition);
        return group == null || !group.isServing() ? null : group;
    }
}
