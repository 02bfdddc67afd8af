package io.mainstay.topics.namespace;

import io.mainstay.common.Result;
import io.mainstay.topics.api.NamespaceLimits;
import io.mainstay.topics.api.NamespaceLimits.Kind;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.TransactionCoordinator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Enforces a namespace's quotas of topics and partitions. It counts the changes that are pending
/// on this node, so only concurrent changes through different nodes can exceed a quota. Internal
/// topics do not count. Thread-safe.
final class TopicQuota {

    private final String namespace;
    private final NamespaceLimits limits;
    private final Supplier<TopicsView> topics;

    /// The changes that were admitted and have no outcome yet. Guarded by `this`.
    private final List<Growth> pending = new ArrayList<>();

    /// @param partitions the topic's partition count after the change
    private record Growth(String topic, int partitions) {}

    TopicQuota(String namespace, NamespaceLimits limits, Supplier<TopicsView> topics) {
        this.namespace = namespace;
        this.limits = limits;
        this.topics = topics;
    }

    static boolean isInternal(String topic) {
        return topic.equals(ConsumerGroupCoordinator.TOPIC)
                || topic.equals(TransactionCoordinator.TOPIC);
    }

    /// Runs `action` unless the change would exceed a quota.
    CompletableFuture<Result<TopicView>> runWithin(
            TopicChange change, Supplier<CompletableFuture<Result<TopicView>>> action) {
        Growth growth = growthOf(change);
        if (growth == null) {
            return action.get();
        }
        Kind exceeded = reserve(growth);
        if (exceeded != null) {
            return CompletableFuture.completedFuture(
                    new Result.Rejected<>(
                            TopicError.QUOTA_EXCEEDED,
                            limits.exceededMessage(namespace, exceeded)));
        }
        return action.get().whenComplete((_, _) -> release(growth));
    }

    /// Returns `null` if no quota applies, or if the change adds nothing.
    private @Nullable Growth growthOf(TopicChange change) {
        if (isInternal(change.name())
                || (limits.limit(namespace, Kind.TOPICS) == NamespaceLimits.UNLIMITED
                        && limits.limit(namespace, Kind.PARTITIONS) == NamespaceLimits.UNLIMITED)) {
            return null;
        }
        TopicView existing = topics.get().topic(change.name());
        return switch (change) {
            case TopicChange.Create create ->
                    existing == null ? new Growth(create.name(), create.partitions()) : null;
            case TopicChange.Grow grow ->
                    existing != null && grow.partitions() > existing.partitions()
                            ? new Growth(grow.name(), grow.partitions())
                            : null;
            case TopicChange.Delete _, TopicChange.Configure _ -> null;
        };
    }

    /// Returns the quota that the growth would exceed, or `null` after it has been reserved.
    private synchronized @Nullable Kind reserve(Growth growth) {
        Map<String, Integer> partitions = new HashMap<>();
        for (TopicView topic : topics.get().all()) {
            if (!isInternal(topic.name())) {
                partitions.put(topic.name(), topic.partitions());
            }
        }
        pending.forEach(other -> partitions.merge(other.topic, other.partitions, Math::max));
        boolean isNew = !partitions.containsKey(growth.topic);
        partitions.merge(growth.topic, growth.partitions, Math::max);
        if (isNew && partitions.size() > limits.limit(namespace, Kind.TOPICS)) {
            return Kind.TOPICS;
        }
        if (partitions.values().stream().mapToLong(Integer::longValue).sum()
                > limits.limit(namespace, Kind.PARTITIONS)) {
            return Kind.PARTITIONS;
        }
        pending.add(growth);
        return null;
    }

    private synchronized void release(Growth growth) {
        pending.remove(growth);
    }
}
