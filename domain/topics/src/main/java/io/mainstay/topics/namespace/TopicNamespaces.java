package io.mainstay.topics.namespace;

import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.ConsumerLag;
import io.mainstay.topics.api.GroupOwnerStore;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.NamespaceLimits;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.ShareGroupDelivery;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinators;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/// The entry to the topics domain for heads. Thread-safe.
public final class TopicNamespaces {

    private final Map<String, TopicNamespace> byName = new ConcurrentHashMap<>();
    private final ClusterServices cluster;
    private final Function<String, TopicStore> stores;
    private final NamespaceLimits limits;
    private final Clock clock;
    private final StoreMemory memory;
    private final FeatureGate features;
    private final List<Consumer<String>> releaseListeners = new CopyOnWriteArrayList<>();

    /// The services that cover all namespaces, and use qualified names.
    public record ClusterServices(
            TopicStore topics,
            AclStore acls,
            ProducerTransactions transactions,
            ConsumerGroupCoordinators groups,
            GroupSettingStore groupSettings,
            GroupOwnerStore groupOwners,
            ShareGroupDelivery shares,
            Function<String, ConsumerLag> lag,
            Function<String, CompletableFuture<Result<TopicView>>> offsetsTopicDeleter,
            Function<String, CompletableFuture<Result<Result.Empty>>> transactionalIdDeleter) {}

    /// @param stores returns the [NamespacedTopicStore] of a namespace
    public TopicNamespaces(
            ClusterServices cluster,
            Function<String, TopicStore> stores,
            NamespaceLimits limits,
            Clock clock,
            StoreMemory memory,
            FeatureGate features) {
        this.features = features;
        this.memory = memory;
        this.cluster = cluster;
        this.stores = stores;
        this.limits = limits;
        this.clock = clock;
    }

    /// Returns the services of a namespace. They are valid until it is deleted. The caller must
    /// not pass a name that a client chose without checking that it exists.
    public TopicNamespace in(String namespace) {
        TopicNamespace known = byName.get(namespace);
        return known == null ? byName.computeIfAbsent(namespace, this::create) : known;
    }

    /// Deletes the internal topic and the transactional ids of an empty namespace that is about to be deleted.
    public CompletableFuture<Result<Result.Empty>> deleteInternalState(String namespace) {
        if (!features.isEnabled(Feature.NAMESPACE_CLEANUP)) {
            return CompletableFuture.completedFuture(new Result.Applied<>(Result.Empty.VALUE));
        }
        CompletableFuture<Result<Result.Empty>> ids =
                cluster.transactionalIdDeleter.apply(namespace);
        return view().in(namespace).topic(ConsumerGroupCoordinator.TOPIC) == null
                ? ids
                : cluster.offsetsTopicDeleter
                        .apply(namespace)
                        .thenCombine(ids, (topic, last) -> topic.flatMap(_ -> last));
    }

    /// Registers a listener for the namespaces whose services have stopped. It must drop those that it
    /// has kept.
    public void onReleased(Consumer<String> listener) {
        releaseListeners.add(listener);
    }

    /// Stops the services of the deleted namespaces. Call it periodically.
    public void releaseDeleted() {
        for (String namespace : cluster.groups.namespaces()) {
            if (!limits.exists(namespace)
                    && byName.compute(
                                    namespace,
                                    (_, old) ->
                                            cluster.groups.stopIfDeleted(namespace, limits::exists)
                                                    ? null
                                                    : old)
                            == null) {
                releaseListeners.forEach(listener -> listener.accept(namespace));
            }
        }
    }

    /// Returns the number of topics in all namespaces, including the internal ones.
    public int topicCount() {
        return cluster.topics.topics().all().size();
    }

    /// Returns the topics of all namespaces, including the internal ones.
    public Collection<TopicView> allTopics() {
        return cluster.topics.topics().all();
    }

    /// Returns the view of the cluster.
    public TopicsView view() {
        return cluster.topics.topics();
    }

    private TopicNamespace create(String namespace) {
        ConsumerGroupCoordinator groups = cluster.groups.in(namespace);
        return new TopicNamespace(
                namespace,
                stores.apply(namespace),
                new NamespacedAclStore(namespace, cluster.acls),
                new NamespacedTransactions(namespace, cluster.transactions),
                groups,
                cluster.lag.apply(namespace),
                new NamespacedGroupSettings(namespace, cluster.groupSettings),
                new NamespacedShareDelivery(namespace, cluster.shares),
                new GroupQuota(namespace, limits, groups.admin(), clock, memory),
                new GroupOwnership(
                        namespace,
                        cluster.groupOwners,
                        groups.admin(),
                        () -> hasLegacyGroups(namespace)),
                features);
    }

    private boolean hasLegacyGroups(String namespace) {
        TopicView offsets =
                cluster.topics.topics().in(namespace).topic(ConsumerGroupCoordinator.TOPIC);
        return offsets != null && offsets.legacy();
    }
}
