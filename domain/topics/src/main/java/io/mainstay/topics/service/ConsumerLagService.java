package io.mainstay.topics.service;

import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.ConsumerGroupAdmin.Details;
import io.mainstay.topics.api.ConsumerGroupAdmin.GroupOffset;
import io.mainstay.topics.api.ConsumerLag;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.PartitionAssignment;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinators;
import io.mainstay.topics.service.UnreadTimeLookup.Position;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Combines the offsets from the groups' coordinators with the timestamps from the partitions'
/// leaders.
record ConsumerLagService(
        ConsumerGroupCoordinators coordinators,
        TopicStoreService store,
        Clock clock,
        FeatureGate features) {

    ConsumerLag in(String namespace) {
        return new ConsumerLag() {

            @Override
            public CompletableFuture<List<GroupLag>> ofAll() {
                return coordinators
                        .in(namespace)
                        .describeAll()
                        .thenCompose(groups -> measure(namespace, groups));
            }

            @Override
            public CompletableFuture<GroupLag> of(Details group) {
                return measure(namespace, List.of(group)).thenApply(List::getFirst);
            }

            @Override
            public CompletableFuture<List<GroupLag>> inRecords(List<Details> groups) {
                return count(namespace, groups);
            }
        };
    }

    /// Measures the available groups that this node coordinates.
    CompletableFuture<List<GroupLag>> ofLocal(String namespace) {
        return coordinators
                .in(namespace)
                .describeLocal()
                .thenCompose(groups -> measure(namespace, groups));
    }

    boolean isLocal(String namespace, String group) {
        return coordinators.in(namespace).coordinator(group) == store.nodeId();
    }

    private CompletableFuture<List<GroupLag>> measure(String namespace, List<Details> groups) {
        return count(namespace, groups)
                .thenCompose(counted -> withTimes(store.topics().in(namespace), counted));
    }

    private CompletableFuture<List<GroupLag>> count(String namespace, List<Details> groups) {
        List<String> active =
                groups.stream()
                        .filter(group -> !group.members().isEmpty())
                        .map(Details::name)
                        .toList();
        CompletableFuture<List<PartitionAssignment>> assignments =
                features.isEnabled(Feature.GROUP_ASSIGNMENTS)
                        ? coordinators.in(namespace).assignments(active)
                        : CompletableFuture.completedFuture(List.of());
        return assignments.thenCompose(
                assigned -> {
                    LagCounter counter =
                            new LagCounter(store.topics().in(namespace), groups, assigned);
                    return store.currentOffsets(counter.uncommittedPartitions())
                            .thenApply(counter::count);
                });
    }

    private CompletableFuture<List<GroupLag>> withTimes(TopicsView topics, List<GroupLag> groups) {
        Set<Position> behind =
                groups.stream()
                        .flatMap(group -> group.partitions().stream())
                        .map(GroupLag.Partition::position)
                        .filter(position -> position.lag() > 0)
                        .map(position -> positionOf(topics, position))
                        .collect(Collectors.toSet());
        return store.unreadTimes()
                .find(behind)
                .thenApply(
                        times ->
                                groups.stream()
                                        .map(group -> withTimes(topics, group, times))
                                        .toList());
    }

    private GroupLag withTimes(TopicsView topics, GroupLag group, Map<Position, Long> times) {
        long nowMs = clock.wallMs();
        List<GroupLag.Partition> partitions = new ArrayList<>();
        for (GroupLag.Partition each : group.partitions()) {
            long timeMs =
                    each.position().lag() == 0
                            ? UnreadTimeLookup.NOTHING_UNREAD
                            : times.getOrDefault(
                                    positionOf(topics, each.position()), GroupLag.UNKNOWN);
            partitions.add(
                    each.withLagMs(timeMs < 0 ? GroupLag.UNKNOWN : Math.max(0, nowMs - timeMs)));
        }
        return new GroupLag(group.name(), group.members(), partitions);
    }

    private static Position positionOf(TopicsView topics, GroupOffset committed) {
        TopicView topic = topics.topic(committed.topic());
        return new Position(
                topic == null ? -1 : topic.partitionId(committed.partition()), committed.offset());
    }
}
