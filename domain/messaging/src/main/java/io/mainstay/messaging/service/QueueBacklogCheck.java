package io.mainstay.messaging.service;

import io.mainstay.common.BacklogTrend;
import io.mainstay.common.HealthChecks;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.platform.Clock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Finds the growing queues, blocked streams and unroutable dead letters among those that this node leads. Confined to the health thread.
record QueueBacklogCheck(
        MessagingService messaging, RaftGroups groups, Clock clock, BacklogTrend<Long> trend) {

    /// A smaller backlog is normal in dead-letter and retry queues.
    private static final long MIN_READY = 1_000;

    void register(HealthChecks checks) {
        checks.addClusterCheck(
                "queue-backlog-growing",
                "Queues have a backlog that has grown and is not shrinking",
                "Start or add consumers, or check why they do not acknowledge: 'mainstay queue show NAME'. Purge or delete a queue that is no longer read.",
                this::growingQueues);
        checks.addClusterCheck(
                "stream-topic-blocked",
                "Streams have messages that cannot be moved to their topic",
                "Check the topic's partitions, ACLs, max.message.bytes and cleanup.policy: a compacted topic needs keys. Deleting the stream discards the messages.",
                () ->
                        queuesWith(
                                queue -> queue.topic() == null ? 0 : messaging.parkedCount(queue)));
        checks.addClusterCheck(
                "dead-letters-unroutable",
                "Queues keep dead letters that have no route",
                "Declare the dead letter exchange and bind a queue to it, or purge the queue.",
                () -> queuesWith(messaging::unroutedCount));
    }

    private List<String> queuesWith(ToLongFunction<QueueView> messages) {
        return messaging.topology().view().vhosts().stream()
                .flatMap(vhost -> vhost.queues().stream())
                .filter(queue -> messages.applyAsLong(queue) > 0)
                .map(
                        queue ->
                                "'%s' in vhost '%s' (%d messages)"
                                        .formatted(
                                                queue.name(),
                                                queue.vhost(),
                                                messages.applyAsLong(queue)))
                .toList();
    }

    private List<String> growingQueues() {
        Set<Integer> led =
                groups.hosted().stream()
                        .filter(group -> group.status().role() == RaftGroup.Role.LEADER)
                        .map(RaftGroup::id)
                        .collect(Collectors.toSet());
        List<QueueView> backlogged =
                messaging.topology().view().vhosts().stream()
                        .flatMap(vhost -> vhost.queues().stream())
                        .filter(queue -> led.contains(queue.group()) && hasBacklog(queue))
                        .toList();
        Map<Long, Long> sizes = new HashMap<>();
        backlogged.forEach(queue -> sizes.put(queue.id(), messaging.stats(queue).ready()));
        trend.update(sizes, clock.nanoTime());
        return backlogged.stream()
                .filter(queue -> trend.isGrowing(queue.id()))
                .map(this::describe)
                .toList();
    }

    private boolean hasBacklog(QueueView queue) {
        return switch (queue.type()) {
            case CLASSIC, QUORUM ->
                    messaging.stats(queue).ready() >= MIN_READY || messaging.parkedCount(queue) > 0;
            case STREAM, DELAYED -> false;
        };
    }

    private String describe(QueueView queue) {
        QueueStats stats = messaging.stats(queue);
        long parked = messaging.parkedCount(queue);
        return "'%s' in vhost '%s' (%d ready, %s%d consumers)"
                .formatted(
                        queue.name(),
                        queue.vhost(),
                        stats.ready(),
                        parked == 0 ? "" : parked + " of them waiting for space, ",
                        stats.consumers());
    }
}
