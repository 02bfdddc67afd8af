package io.mainstay.topics.service;

import io.mainstay.platform.Clock;
import io.mainstay.topics.api.ConsumerGroupAdmin.Details;
import io.mainstay.topics.api.ConsumerGroupAdmin.GroupOffset;
import io.mainstay.topics.api.ConsumerLag;
import io.mainstay.topics.api.GroupLag;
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
        ConsumerGroupCoordinators coordinators, TopicStoreService store, Clock clock) {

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
        TopicsView topics = store.topics().in(namespace);
        Set<Position> behind =
                groups.stream()
                        .flatMap(group -> group.offsets().stream())
                        .filter(committed -> committed.lag() > 0)
                        .map(committed -> positionOf(topics, committed))
                        .collect(Collectors.toSet());
        return store.unreadTimes()
                .find(behind)
                .thenApply(
                        times ->
                                groups.stream().map(group -> lagOf(group, topics, times)).toList());
    }

    private GroupLag lagOf(Details group, TopicsView topics, Map<Position, Long> times) {
        long nowMs = clock.wallMs();
        List<GroupLag.Partition> partitions = new ArrayList<>();
        for (GroupOffset committed : group.offsets()) {
            long timeMs =
                    committed.lag() == 0
                            ? UnreadTimeLookup.NOTHING_UNREAD
                            : times.getOrDefault(positionOf(topics, committed), GroupLag.UNKNOWN);
            partitions.add(
                    new GroupLag.Partition(
                            committed,
                            timeMs < 0 ? GroupLag.UNKNOWN : Math.max(0, nowMs - timeMs)));
        }
        return new GroupLag(group.name(), group.members().size(), partitions);
    }

    private static Position positionOf(TopicsView topics, GroupOffset committed) {
        TopicView topic = topics.topic(committed.topic());
        return new Position(
                topic == null ? -1 : topic.partitionId(committed.partition()), committed.offset());
    }
}
