package io.mainstay.topics.service;

import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOffsetStore.Commit;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/// Moves the committed offsets that are beyond the end of their partition back to it. Blocks.
///
/// A recovery can combine replicas of different ages, and a partial backup lacks partitions. New records
/// then get offsets that a group has committed, and it would skip them.
record LostOffsetRewinder(TopicNamespaces namespaces) {
    private static final Logger LOG = LoggerFactory.getLogger(LostOffsetRewinder.class);

    /// The coordinators and the leaders of the partitions are still loading at first.
    private static final int MAX_ATTEMPTS = 300;

    private static final long RETRY_MS = 100;

    /// Call on a node that hosts every partition, before it serves clients.
    void run() throws InterruptedException {
        for (TopicView topic : namespaces.allTopics()) {
            if (topic.name().equals(ConsumerGroupCoordinator.TOPIC)) {
                rewindWithRetries(namespaces.in(topic.namespace()));
            }
        }
    }

    /// A raft group that has failed must not keep the node from starting.
    private static void rewindWithRetries(TopicNamespace namespace) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            List<String> problems = new ArrayList<>();
            try {
                for (ConsumerGroupAdmin.Group group : namespace.groupAdmin().list().get()) {
                    rewind(
                            namespace,
                            namespace.groupAdmin().describe(group.name()).get(),
                            problems);
                }
            } catch (ExecutionException e) {
                problems.add(String.valueOf(e.getCause()));
            }
            if (problems.isEmpty()) {
                return;
            }
            if (attempt == MAX_ATTEMPTS) {
                LOG.warn(
                        "Cannot check the committed offsets in namespace '{}' after the restore: {}",
                        namespace.name(),
                        problems.getFirst());
                return;
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MS);
        }
    }

    /// @param problems receives the partitions that cannot be checked yet
    private static void rewind(
            TopicNamespace namespace, ConsumerGroupAdmin.Details group, List<String> problems)
            throws ExecutionException, InterruptedException {
        for (ConsumerGroupAdmin.GroupOffset committed : group.offsets()) {
            TopicView topic = namespace.store().topics().topic(committed.topic());
            if (topic == null) {
                continue;
            }
            PartitionOffsets log = namespace.store().leaderOffsets(topic, committed.partition());
            if (log == null) {
                problems.add(
                        "partition %d of topic '%s' has no leader"
                                .formatted(committed.partition(), committed.topic()));
            } else if (committed.offset() > log.end()) {
                Commit toEnd = Commit.of(topic.partitionId(committed.partition()), log.end());
                // Rejected if Kafka members consume the topic. They detect the truncation by its
                // epoch.
                String error = namespace.groupOffsets().commit(group.name(), List.of(toEnd)).get();
                LOG.warn(
                        "Offset {} of group '{}' in partition {} of topic '{}' is beyond the restored end {}: {}",
                        committed.offset(),
                        group.name(),
                        committed.partition(),
                        committed.topic(),
                        log.end(),
                        error.isEmpty() ? "moved it there" : error);
            }
        }
    }
}
