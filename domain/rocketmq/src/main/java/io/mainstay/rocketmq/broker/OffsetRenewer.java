package io.mainstay.rocketmq.broker;

import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.CommittedOffset;
import io.mainstay.topics.api.ConditionalOffsets;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Commits the offsets of RocketMQ's groups again every few hours. RocketMQ keeps them for ever, whereas Kafka's coordinator expires them after seven days. A returning consumer would then skip its backlog.
///
/// A group is RocketMQ's while it has a retry topic. The reachable node with the lowest id renews, beginning well before a restarted coordinator's first cleanup at ten minutes. A commit with a retention time of its own is no alternative: its record lacks the topic's id.
final class OffsetRenewer {
    private static final long INTERVAL_NANOS = TimeUnit.HOURS.toNanos(6);
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_GROUPS_PER_TICK = 100;
    private static final String RETRY_PREFIX =
            RocketMqNames.storedTopic(RocketMqNames.RETRY_PREFIX);

    private final TopicNamespaces namespaces;
    private final Clock clock;

    /// By the id of the group's retry topic.
    private final Map<UUID, Long> dueNanos = new ConcurrentHashMap<>();

    OffsetRenewer(TopicNamespaces namespaces, Clock clock) {
        this.namespaces = namespaces;
        this.clock = clock;
    }

    void tick() {
        long nowNanos = clock.nanoTime();
        dueNanos.values().removeIf(due -> nowNanos - due >= 0);
        List<TopicView> due =
                namespaces.allTopics().stream()
                        .filter(
                                topic ->
                                        topic.name().startsWith(RETRY_PREFIX)
                                                && !dueNanos.containsKey(topic.id()))
                        .limit(MAX_GROUPS_PER_TICK)
                        .toList();
        for (TopicView retries : due) {
            TopicNamespace namespace = namespaces.in(retries.namespace());
            if (!isLowestNode(namespace.store())) {
                return;
            }
            dueNanos.put(retries.id(), nowNanos + RETRY_NANOS);
            String group =
                    RocketMqNames.clientTopic(retries.name().substring(RETRY_PREFIX.length()));
            var _ =
                    namespace
                            .groupAdmin()
                            .describe(group)
                            .thenCompose(details -> renew(namespace, details))
                            .thenRun(() -> dueNanos.put(retries.id(), nowNanos + INTERVAL_NANOS));
        }
    }

    private static boolean isLowestNode(TopicStore store) {
        return store.replication().nodes().headSet(store.nodeId()).stream()
                .noneMatch(store.replication()::isReachable);
    }

    private static CompletableFuture<?> renew(
            TopicNamespace namespace, ConsumerGroupAdmin.Details group) {
        CompletableFuture<?> done = CompletableFuture.allOf();
        for (ConsumerGroupAdmin.GroupOffset offset : group.offsets()) {
            if (group.members().isEmpty()
                    && namespace.store().topics().topic(offset.topic())
                            instanceof TopicView topic) {
                done =
                        done.thenCompose(
                                _ ->
                                        renew(
                                                namespace.conditionalOffsets(),
                                                group.name(),
                                                topic.partitionId(offset.partition())));
            }
        }
        return done;
    }

    /// A concurrent commit, reset or deletion wins.
    private static CompletableFuture<Boolean> renew(
            ConditionalOffsets offsets, String group, long partition) {
        return offsets.fetch(group, List.of(partition))
                .thenCompose(
                        found -> {
                            CommittedOffset current =
                                    found.getOrDefault(partition, CommittedOffset.NONE);
                            return current.offset() < 0
                                    ? CompletableFuture.completedFuture(false)
                                    : offsets.compareAndSet(group, partition, current, current);
                        });
    }
}
