package io.mainstay.rocketmq.pop;

import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.CommittedOffset;
import io.mainstay.topics.api.TopicView;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Pairs the waiting requests of one group, topic and filter with the queues that have messages.
///
/// Confined to its executor. It does no work while no request waits.
final class SubscriptionPoller {
    private static final long REFRESH_MS = 1_000;
    private static final long LINGER_MS = 30_000;

    /// A request waits this much longer for work in progress, which is less than clients tolerate.
    private static final long GRACE_MS = 2_000;

    record Waiter(
            ReceiveRequest request,
            long deadlineMs,
            CompletableFuture<List<PoppedMessage>> result) {
        ResponseScheduler.Permit permit() {
            return request.response().permit();
        }
    }

    final PopConsumers consumers;
    final Executor executor;
    final MessageFilter filter;
    final GroupSubscriptions subscriptions;

    /// By partition id; includes the queues of the retry topic.
    private final Map<Long, QueuePoller> queues = new TreeMap<>();

    private final SequencedSet<QueuePoller> ready = new LinkedHashSet<>();
    private final SequencedSet<Waiter> waiting = new LinkedHashSet<>();
    private final Set<Waiter> served = new LinkedHashSet<>();
    private PopGroup group;
    private TopicView topic;
    private long usedMs;
    private long refreshedMs;
    private boolean isRefreshing;

    /// Whether the members and offsets were read since the last pause in the requests.
    private boolean isCurrent;

    SubscriptionPoller(
            PopConsumers consumers,
            Executor executor,
            PopGroup group,
            TopicView topic,
            MessageFilter filter) {
        this.consumers = consumers;
        this.executor = executor;
        this.group = group;
        this.topic = topic;
        this.filter = filter;
        this.subscriptions =
                new GroupSubscriptions(RocketMqNames.clientTopic(topic.name()), filter);
        this.usedMs = nowMs();
    }

    PopGroup group() {
        return group;
    }

    TopicView topic() {
        return topic;
    }

    long nowMs() {
        return consumers.store.nowMs();
    }

    void add(PopGroup admitted, TopicView current, Waiter waiter) {
        group = admitted;
        topic = current;
        usedMs = nowMs();
        waiting.add(waiter);
        var _ = waiter.result().whenCompleteAsync((_, _) -> waiting.remove(waiter), executor);
        poll();
    }

    /// Returns false if the poller is unused and must be discarded.
    boolean tick() {
        if (waiting.isEmpty() && served.isEmpty()) {
            isCurrent &= nowMs() - usedMs < REFRESH_MS;
            return nowMs() - usedMs < LINGER_MS;
        }
        usedMs = nowMs();
        boolean isWorking = !isCurrent || queues.values().stream().anyMatch(QueuePoller::isWorking);
        expire(waiting, isWorking ? GRACE_MS : 0);
        expire(served, GRACE_MS);
        if (queues.values().stream().noneMatch(QueuePoller::isTaking)) {
            // Other consumers have taken the messages for which these got memory.
            waiting.forEach(waiter -> waiter.permit().release());
        }
        poll();
        return true;
    }

    private void expire(Set<Waiter> waiters, long graceMs) {
        for (Waiter waiter : List.copyOf(waiters)) {
            if (nowMs() - waiter.deadlineMs() >= graceMs) {
                // An empty result would claim that the failed queue has no messages.
                queues.values().stream()
                        .map(QueuePoller::failure)
                        .flatMap(Optional::stream)
                        .findFirst()
                        .ifPresentOrElse(
                                waiter.result()::completeExceptionally,
                                () -> waiter.result().complete(List.of()));
            }
        }
    }

    private void poll() {
        if (!isRefreshing && (!isCurrent || nowMs() - refreshedMs >= REFRESH_MS)) {
            refresh();
        }
        if (mayConsume()) {
            queues.values().forEach(QueuePoller::poll);
            dispatch();
        } else if (isCurrent) {
            rejectWaiting();
        }
    }

    private boolean mayConsume() {
        return isCurrent && !subscriptions.hasTooManyFilters();
    }

    private void rejectWaiting() {
        var rejection =
                new BrokerException(
                        BrokerException.Reason.INVALID_FILTER,
                        "Group '%s' has more than %d different filters for topic '%s'; use separate groups"
                                .formatted(
                                        group.name(),
                                        GroupSubscriptions.MAX_FILTERS + 1,
                                        topic.name()));
        List.copyOf(waiting).forEach(waiter -> waiter.result().completeExceptionally(rejection));
    }

    /// Looks for new queues, other members and reset offsets. Consumption continues if that fails.
    private void refresh() {
        isRefreshing = true;
        TopicView retries = group.retryTopic();
        Set<Long> partitions = new TreeSet<>();
        for (TopicView source : retries == null ? List.of(topic) : List.of(topic, retries)) {
            for (long partition : source.partitionIds()) {
                partitions.add(partition);
                queues.computeIfAbsent(
                        partition,
                        _ ->
                                new QueuePoller(
                                        this,
                                        new GroupQueue(
                                                source,
                                                TopicView.indexOf(partition),
                                                group.name())));
            }
        }
        queues.keySet().retainAll(partitions);
        var members =
                group.members()
                        .thenAcceptAsync(found -> subscriptions.update(found, nowMs()), executor);
        var offsets =
                consumers
                        .store
                        .fetch(topic.namespace(), group.name(), List.copyOf(partitions))
                        .thenAcceptAsync(this::onOffsets, executor);
        var _ =
                CompletableFuture.allOf(members, offsets)
                        .whenCompleteAsync(
                                (_, _) -> {
                                    isRefreshing = false;
                                    isCurrent = true;
                                    refreshedMs = nowMs();
                                    poll();
                                },
                                executor);
    }

    private void onOffsets(Map<Long, CommittedOffset> offsets) {
        queues.forEach(
                (partition, queue) ->
                        queue.onCommitted(offsets.getOrDefault(partition, CommittedOffset.NONE)));
    }

    /// Reports that a message of the partition was settled through this node.
    void onSettled(long partition) {
        if (queues.get(partition) instanceof QueuePoller queue) {
            queue.onSettled();
        }
    }

    boolean hasDemand() {
        return mayConsume() && !(waiting.isEmpty() && served.isEmpty());
    }

    void onReady(QueuePoller queue) {
        ready.add(queue);
        dispatch();
    }

    private void dispatch() {
        while (mayConsume() && !ready.isEmpty() && !waiting.isEmpty()) {
            Waiter waiter = waiting.removeFirst();
            if (!waiter.result().isDone()) {
                served.add(waiter);
                var _ =
                        ready.removeFirst()
                                .serve(waiter)
                                .thenCompose(_ -> waiter.permit().granted())
                                .whenCompleteAsync((_, _) -> onServed(waiter), executor);
            }
        }
    }

    private void onServed(Waiter waiter) {
        served.remove(waiter);
        if (!waiter.result().isDone()) {
            waiting.addFirst(waiter);
            dispatch();
        }
    }
}
