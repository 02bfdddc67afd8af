package io.mainstay.topics.coordinator;

import io.mainstay.common.KnownNamespaces;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.topics.api.ShareProgressStore;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicsView;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Runs one [ConsumerGroupCoordinator] for each namespace, all on the same threads. A coordinator
/// starts on first use or when its namespace has a topic, and runs until the namespace is deleted.
/// Thread-safe.
public final class ConsumerGroupCoordinators implements AutoCloseable {

    /// The namespaces besides `default` whose write buffers fit into the heap.
    private static final long MAX_BUFFERED_NAMESPACES =
            HeapLimit.COORDINATOR_BUFFERS.value()
                    / ConsumerGroupCoordinator.NAMESPACE_PARTITIONS
                    / CoordinatorAssembly.MAX_BUFFER_BYTES;

    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration IDLE_TICK = Duration.ofMillis(CoordinatorTimer.IDLE_POLL_MS);

    /// Modified only under the lock of `this`, so that each coordinator gets every view of the
    /// topics once and in order.
    private final Map<String, ConsumerGroupCoordinator> byNamespace = new ConcurrentHashMap<>();

    private final Function<String, TopicStore> topicStores;
    private final ConsumerGroupCoordinator.Shared shared;
    private final Threads.Ticker ticker;

    /// The latest view of the cluster's topics. Guarded by `this`.
    private TopicsView topics = TopicsView.NONE;

    /// Starts coordinating. The raft groups must be running.
    ///
    /// @param topicStores returns the topics of a namespace
    /// @param shares the progress of share groups
    /// @param rpc calls to other nodes; `null` if there are none
    public ConsumerGroupCoordinators(
            Platform platform,
            ConsumerGroupCoordinator.Executors executors,
            ConsumerGroupCoordinator.Storage storage,
            Function<String, TopicStore> topicStores,
            TransactionStateStore transactions,
            ShareProgressStore shares,
            @Nullable PeerRpc rpc) {
        this.topicStores = topicStores;
        this.ticker =
                platform.threads()
                        .every("mainstay-consumer-groups-timer", TICK, IDLE_TICK, this::tick);
        this.shared =
                new ConsumerGroupCoordinator.Shared(
                        platform,
                        executors,
                        storage.meta(),
                        storage.leaders(),
                        new ConcurrentHashMap<>(),
                        transactions,
                        shares,
                        ticker::wakeUp,
                        rpc);
        ConditionalOffsetService.serve(
                storage.leaders(), namespace -> in(namespace).conditionalService);
        GroupOffsetService.serve(storage.leaders(), namespace -> in(namespace).offsetService);
        if (rpc != null) {
            ClusterConsumerGroupAdmin.serve(
                    rpc, storage.leaders(), namespace -> in(namespace).localAdmin());
            rpc.serve(
                    ConsumerGroupRpcs.END_TRANSACTION,
                    (_, end, done) ->
                            in(NamespaceName.DEFAULT).endLocalTransaction(end).thenAccept(done));
            rpc.serve(
                    ConsumerGroupRpcs.END_TRANSACTION_IN_NAMESPACE,
                    (_, request, done) ->
                            in(request.namespace())
                                    .endLocalTransaction(request.end())
                                    .thenAccept(done));
        }
        storage.tables()
                .onLeader(
                        leader -> {
                            int group = leader.replica().id();
                            shared.ledGroups().put(group, leader);
                            onLeadershipChanged();
                            return () -> {
                                shared.ledGroups().remove(group, leader);
                                onLeadershipChanged();
                            };
                        });
    }

    /// Returns the coordinator of a namespace.
    public ConsumerGroupCoordinator in(String namespace) {
        ConsumerGroupCoordinator running = byNamespace.get(namespace);
        return running == null ? start(namespace) : running;
    }

    private synchronized ConsumerGroupCoordinator start(String namespace) {
        ConsumerGroupCoordinator coordinator = byNamespace.get(namespace);
        if (coordinator == null) {
            coordinator =
                    new ConsumerGroupCoordinator(
                            namespace,
                            topicStores.apply(namespace),
                            shared,
                            namespace.equals(NamespaceName.DEFAULT)
                                    || byNamespace.size() <= MAX_BUFFERED_NAMESPACES);
            coordinator.onTopicsChanged(topics.in(namespace));
            byNamespace.put(namespace, coordinator);
        }
        return coordinator;
    }

    /// Returns the namespaces that have a coordinator.
    public Set<String> namespaces() {
        return Collections.unmodifiableSet(byNamespace.keySet());
    }

    /// Stops the coordinator of a namespace that is deleted and has no topic.
    ///
    /// @return whether the namespace has no coordinator now
    public synchronized boolean stopIfDeleted(String namespace, KnownNamespaces known) {
        if (known.exists(namespace) || topics.namespaces().contains(namespace)) {
            return false;
        }
        if (byNamespace.remove(namespace) instanceof ConsumerGroupCoordinator stopped) {
            shared.executors().events().execute(stopped::close);
        }
        return true;
    }

    /// Takes the lock, so that a coordinator that is starting does not miss the change.
    private synchronized void onLeadershipChanged() {
        byNamespace.values().forEach(ConsumerGroupCoordinator::onLeadershipChanged);
    }

    private boolean tick() {
        boolean dueSoon = false;
        for (ConsumerGroupCoordinator coordinator : byNamespace.values()) {
            dueSoon |= coordinator.tick();
        }
        return dueSoon;
    }

    /// Called on the apply thread with the initial view of the cluster's topics, and with each
    /// later one.
    public synchronized void onTopicsChanged(TopicsView view) {
        topics = view;
        byNamespace.forEach(
                (namespace, coordinator) -> coordinator.onTopicsChanged(view.in(namespace)));
        view.namespaces().forEach(this::start);
    }

    /// Called on the apply thread with a group's non-default settings.
    ///
    /// @param group the [QualifiedName]
    public synchronized void onSettingsChanged(String group, Map<String, String> settings) {
        String name = QualifiedName.nameOf(group);
        if (!name.isEmpty()) {
            in(QualifiedName.namespaceOf(group)).onSettingsChanged(name, settings);
        }
    }

    @Override
    public void close() {
        ticker.close();
        byNamespace.values().forEach(ConsumerGroupCoordinator::close);
    }
}
