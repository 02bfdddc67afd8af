package io.mainstay.rocketmq.pop;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Platform;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.rocketmq.pop.state.PopReply.Status;
import io.mainstay.topics.api.ConditionalOffsets;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The pop consumers of one node. Thread-safe and non-blocking.
public final class PopConsumers {
    /// Bounds a namespace's pollers on this node, at about a kilobyte for each unit of weight.
    private static final int MAX_WEIGHT = 20_000;

    private static final int FILTER_CHARS_PER_WEIGHT = 64;

    private record GroupId(String namespace, String name) {}

    private record SubscriptionId(int topic, MessageFilter filter) {}

    private record Registration(
            GroupId group, SubscriptionId id, int weight, SubscriptionPoller poller) {}

    final CursorStore store;
    final LeaseRenewer leases;
    private final Supplier<TopicsView> topics;

    // Guarded by this.
    private final Map<GroupId, Map<SubscriptionId, Registration>> pollers = new LinkedHashMap<>();
    private final Map<String, Integer> weights = new HashMap<>();

    public static ReplicatedService<PopMachine, PopReply> newService() {
        return ReplicatedService.<PopMachine, PopReply>builder(
                        MachineId.POP,
                        group -> GroupKind.DATA.has(group.id()),
                        _ -> new PopMachine())
                .replies(PopReply.CODEC)
                .query(PopMachine.VIEW)
                .build();
    }

    /// Starts the service and the periodic work.
    ///
    /// @param offsets by namespace
    /// @param topics the view of the cluster
    public PopConsumers(
            Platform platform,
            ClusterClock clusterClock,
            ServiceRuntime runtime,
            ReplicatedService<PopMachine, PopReply> service,
            Function<String, ConditionalOffsets> offsets,
            Supplier<TopicsView> topics) {
        this.store =
                new CursorStore(
                        service, offsets, platform.clock(), clusterClock, platform.random());
        this.leases = new LeaseRenewer(store);
        this.topics = topics;
        service.start(runtime);
        service.onLeader(
                leader -> {
                    leader.every(
                            Duration.ofSeconds(1),
                            new ProgressCommitter(leader.replica(), store, topics)::tick);
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
        runtime.every(ServiceRuntime.TICK, this::tick);
    }

    /// Checks that the session's user may consume the topic in the group.
    public CompletableFuture<PopSession> open(BrokerSession session, String group, String topic) {
        return session.topic(KafkaAcl.READ, topic)
                .thenCompose(
                        view ->
                                session.authorize(group)
                                        .thenApply(
                                                _ ->
                                                        new PopSession(
                                                                this,
                                                                new BrokerPopGroup(session, group),
                                                                view)));
    }

    /// Returns the first offset that a group has not received, for the queues that it pops.
    public CompletableFuture<Map<Integer, Long>> popOffsets(String group, TopicView topic) {
        Map<Integer, Long> offsets = new ConcurrentHashMap<>();
        return store.fetch(topic.namespace(), group, topic.partitionIds())
                .thenCompose(
                        committed ->
                                CompletableFuture.allOf(
                                        committed.entrySet().stream()
                                                .map(
                                                        each ->
                                                                addPopOffset(
                                                                        new GroupQueue(
                                                                                topic,
                                                                                TopicView.indexOf(
                                                                                        each
                                                                                                .getKey()),
                                                                                group),
                                                                        CursorStore.epochOf(
                                                                                each.getValue()),
                                                                        offsets))
                                                .toArray(CompletableFuture[]::new)))
                .thenApply(_ -> offsets);
    }

    private CompletableFuture<Void> addPopOffset(
            GroupQueue queue, long epoch, Map<Integer, Long> offsets) {
        if (epoch == 0) {
            return CompletableFuture.allOf();
        }
        return store.view(queue, queue.topic().number(), List.of())
                .thenAccept(
                        cursor -> {
                            if (cursor.epoch() == epoch) {
                                offsets.put(queue.index(), cursor.next());
                            }
                        });
    }

    void enqueue(
            PopGroup group, TopicView topic, SubscriptionPoller.Waiter waiter, Executor executor) {
        Registration registration = register(group, topic, waiter.request().filter(), executor);
        if (registration == null) {
            waiter.result()
                    .completeExceptionally(
                            BrokerException.unavailable(
                                    "This node serves too many subscriptions of namespace '%s' (max: %d queues)"
                                            .formatted(topic.namespace(), MAX_WEIGHT)));
            return;
        }
        execute(
                registration,
                poller -> {
                    if (registrationsOf(registration.group()).contains(registration)) {
                        poller.add(group, topic, waiter);
                    } else {
                        enqueue(group, topic, waiter, executor);
                    }
                });
    }

    private synchronized @Nullable Registration register(
            PopGroup group, TopicView topic, MessageFilter filter, Executor executor) {
        var groupId = new GroupId(topic.namespace(), group.name());
        var id = new SubscriptionId(topic.number(), filter);
        Registration known = pollers.getOrDefault(groupId, Map.of()).get(id);
        if (known != null || weights.getOrDefault(topic.namespace(), 0) >= MAX_WEIGHT) {
            return known;
        }
        int weight =
                topic.partitions() + 1 + filter.expression().length() / FILTER_CHARS_PER_WEIGHT;
        var created =
                new Registration(
                        groupId,
                        id,
                        weight,
                        new SubscriptionPoller(this, executor, group, topic, filter));
        pollers.computeIfAbsent(groupId, _ -> new LinkedHashMap<>()).put(id, created);
        weights.merge(topic.namespace(), weight, Integer::sum);
        return created;
    }

    private synchronized void unregister(Registration registration) {
        var ofGroup = pollers.get(registration.group());
        if (ofGroup != null && ofGroup.remove(registration.id(), registration)) {
            String namespace = registration.group().namespace();
            weights.merge(namespace, -registration.weight(), Integer::sum);
            weights.remove(namespace, 0);
            pollers.remove(registration.group(), Map.of());
        }
    }

    private synchronized List<Registration> registrationsOf(GroupId group) {
        return List.copyOf(pollers.getOrDefault(group, Map.of()).values());
    }

    private synchronized List<Registration> registrations() {
        return pollers.values().stream().flatMap(ofGroup -> ofGroup.values().stream()).toList();
    }

    private void execute(Registration registration, Consumer<SubscriptionPoller> task) {
        try {
            registration.poller().executor.execute(() -> task.accept(registration.poller()));
        } catch (RejectedExecutionException listenerClosed) {
            unregister(registration);
        }
    }

    private void tick() {
        leases.tick();
        for (Registration registration : registrations()) {
            execute(
                    registration,
                    poller -> {
                        if (!poller.tick()) {
                            unregister(registration);
                        }
                    });
        }
    }

    CompletableFuture<Status> settle(
            GroupQueue queue,
            long receipt,
            Settlement settlement,
            long invisibleMs,
            List<Long> offsets) {
        leases.end(queue, receipt, offsets);
        return store.settle(queue, receipt, settlement, invisibleMs, offsets)
                .thenApply(
                        status -> {
                            for (Registration registration :
                                    registrationsOf(
                                            new GroupId(
                                                    queue.topic().namespace(), queue.group()))) {
                                execute(
                                        registration,
                                        poller -> poller.onSettled(queue.key().partition()));
                            }
                            return status;
                        });
    }

    /// Writes a message to the retry or dead letter topic, and then acks it.
    CompletableFuture<Status> move(
            GroupQueue queue,
            ReceiptHandle handle,
            StoredMessage stored,
            Function<StoredMessage, CompletableFuture<?>> write) {
        var counted =
                new StoredMessage(
                        stored.topic(),
                        stored.queue(),
                        stored.offset(),
                        stored.id(),
                        stored.storedMs(),
                        stored.message().withRetries(handle.attempt() - 1));
        return completedFuture(counted)
                .thenCompose(write::apply)
                .thenCompose(
                        _ ->
                                settle(
                                        queue,
                                        handle.receipt(),
                                        Settlement.ACK,
                                        0,
                                        List.of(handle.offset())));
    }

    /// Returns the topic that a message in a retry queue comes from, if it exists.
    @Nullable TopicView originOf(GroupQueue retries, Message message) {
        try {
            return topics.get()
                    .in(retries.topic().namespace())
                    .topic(
                            RocketMqNames.storedTopic(
                                    message.properties().getOrDefault(Message.RETRY_TOPIC, "")));
        } catch (BrokerException invalidName) {
            return null;
        }
    }
}
