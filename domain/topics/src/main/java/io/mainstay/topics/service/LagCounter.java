package io.mainstay.topics.service;

import io.mainstay.topics.api.ConsumerGroupAdmin.Details;
import io.mainstay.topics.api.ConsumerGroupAdmin.GroupOffset;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.PartitionAssignment;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Counts the unread records of consumer groups. A group consumes each topic in which it has a
/// committed offset or an assignment, and has read nothing of a partition without a commit.
final class LagCounter {
    private record Key(String topic, int partition) {}

    private static final Comparator<Key> ORDER =
            Comparator.comparing(Key::topic).thenComparingInt(Key::partition);

    private final TopicsView topics;
    private final List<Details> groups;
    private final Map<String, List<PartitionAssignment>> assignmentsByGroup;

    LagCounter(TopicsView topics, List<Details> groups, List<PartitionAssignment> assignments) {
        this.topics = topics;
        this.groups = groups;
        this.assignmentsByGroup =
                assignments.stream().collect(Collectors.groupingBy(PartitionAssignment::group));
    }

    /// Returns the ids of the partitions whose offsets [#count] needs.
    Set<Long> uncommittedPartitions() {
        Set<Long> ids = new HashSet<>();
        groups.forEach(group -> ids.addAll(uncommitted(group).values()));
        return ids;
    }

    /// The lags in time are unknown.
    ///
    /// @param ranges by partition id; lacks the partitions that are unavailable
    List<GroupLag> count(Map<Long, PartitionOffsets> ranges) {
        return groups.stream().map(group -> count(group, ranges)).toList();
    }

    private GroupLag count(Details group, Map<Long, PartitionOffsets> ranges) {
        Map<Key, GroupOffset> positions = new TreeMap<>(ORDER);
        group.offsets()
                .forEach(each -> positions.put(new Key(each.topic(), each.partition()), each));
        Map<Key, Long> uncommitted = uncommitted(group);
        uncommitted.forEach((key, id) -> positions.put(key, startOf(key, ranges.get(id))));
        Map<Key, List<String>> members = membersOf(group);
        List<GroupLag.Partition> partitions = new ArrayList<>();
        positions.forEach(
                (key, position) ->
                        partitions.add(
                                new GroupLag.Partition(
                                        position,
                                        !uncommitted.containsKey(key),
                                        members.getOrDefault(key, List.of()),
                                        GroupLag.UNKNOWN)));
        return new GroupLag(group.name(), group.members().size(), partitions);
    }

    private static GroupOffset startOf(Key key, @Nullable PartitionOffsets range) {
        return range == null
                ? new GroupOffset(key.topic, key.partition, 0, GroupLag.UNKNOWN)
                : new GroupOffset(key.topic, key.partition, range.start(), range.end());
    }

    /// Returns the id of each consumed partition that has no commit.
    private Map<Key, Long> uncommitted(Details group) {
        Set<String> consumed = new HashSet<>();
        group.offsets().forEach(each -> consumed.add(each.topic()));
        assignmentsOf(group).forEach(each -> consumed.add(each.topic()));
        Map<Key, Long> ids = new HashMap<>();
        for (String name : consumed) {
            if (topics.topic(name) instanceof TopicView topic) {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    ids.put(new Key(name, partition), topic.partitionId(partition));
                }
            }
        }
        group.offsets().forEach(each -> ids.remove(new Key(each.topic(), each.partition())));
        return ids;
    }

    private Map<Key, List<String>> membersOf(Details group) {
        Map<Key, List<String>> members = new HashMap<>();
        for (PartitionAssignment assignment : assignmentsOf(group)) {
            for (int partition : assignment.partitions()) {
                members.computeIfAbsent(
                                new Key(assignment.topic(), partition), _ -> new ArrayList<>())
                        .add(assignment.member());
            }
        }
        return members;
    }

    private List<PartitionAssignment> assignmentsOf(Details group) {
        return assignmentsByGroup.getOrDefault(group.name(), List.of());
    }
}
