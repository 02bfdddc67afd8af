package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Fetches the offsets of partitions from their raft groups, wherever those are hosted. For stats,
/// it also caches the offsets of all partitions. Thread-safe.
final class PartitionOffsetFetcher {
    /// Bounds the delay that one unavailable raft group causes for the offsets of the others.
    private static final long TIMEOUT_MS = 4_000;

    private static final long OPEN_TIMEOUT_MS = 10_000;
    private static final int MAX_PARTITIONS_PER_QUERY = 10_000;

    /// The ticks between two refreshes of a cache that is not being read.
    private static final int IDLE_REFRESH_TICKS = 5;

    private final ReplicatedService<PartitionsMachine, Result<AppendedBatch>> service;
    private final Supplier<TopicsView> topics;
    private final DelayScheduler delays;
    private final Map<Long, PartitionOffsets> cache = new ConcurrentHashMap<>();
    private volatile boolean cacheWasRead;

    /// Confined to the timer thread, like `refresh`.
    private int idleTicks;

    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(null);

    PartitionOffsetFetcher(
            ReplicatedService<PartitionsMachine, Result<AppendedBatch>> service,
            Supplier<TopicsView> topics,
            DelayScheduler delays) {
        this.service = service;
        this.topics = topics;
        this.delays = delays;
    }

    /// See [TopicStore#currentOffsets].
    CompletableFuture<Map<Long, PartitionOffsets>> current(Collection<Long> partitions) {
        Map<Long, PartitionOffsets> found = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> queries = new ArrayList<>();
        CompletableFuture<Void> ended = delays.after(TIMEOUT_MS);
        byRaftGroup(partitions)
                .forEach(
                        (group, ids) -> {
                            for (int from = 0;
                                    from < ids.size();
                                    from += MAX_PARTITIONS_PER_QUERY) {
                                int to = Math.min(ids.size(), from + MAX_PARTITIONS_PER_QUERY);
                                queries.add(fetch(group, ids.subList(from, to), found, ended));
                            }
                        });
        var _ =
                CompletableFuture.allOf(queries.toArray(CompletableFuture[]::new))
                        .thenAccept(ended::complete);
        return ended.thenApply(_ -> new TreeMap<>(found));
    }

    /// Adds the offsets of one raft group to `found`. A new topic is listed before its partitions exist in their groups, so those that the group lacks are fetched again until `ended`.
    private CompletableFuture<Void> fetch(
            int group,
            List<Long> ids,
            Map<Long, PartitionOffsets> found,
            CompletableFuture<Void> ended) {
        CompletableFuture<Result<Map<Long, PartitionOffsets>>> response = new CompletableFuture<>();
        service.read(group, PartitionRpcs.OFFSETS, ids, response::complete);
        return response.thenCompose(
                result -> {
                    if (!(result
                            instanceof Result.Applied<Map<Long, PartitionOffsets>>(var offsets))) {
                        return CompletableFuture.completedFuture(null);
                    }
                    found.putAll(offsets);
                    TopicsView view = topics.get();
                    List<Long> unopened =
                            ids.stream()
                                    .filter(
                                            id ->
                                                    !offsets.containsKey(id)
                                                            && view.topicOf(id) != null)
                                    .toList();
                    return unopened.isEmpty() || ended.isDone()
                            ? CompletableFuture.completedFuture(null)
                            : delays.after(0)
                                    .thenCompose(_ -> fetch(group, unopened, found, ended));
                });
    }

    private Map<Integer, List<Long>> byRaftGroup(Collection<Long> partitions) {
        TopicsView view = topics.get();
        Map<Integer, List<Long>> grouped = new TreeMap<>();
        for (long partition : partitions) {
            TopicView topic = view.topicOf(partition);
            if (topic != null) {
                int group = topic.raftGroups().get(TopicView.indexOf(partition));
                grouped.computeIfAbsent(group, _ -> new ArrayList<>()).add(partition);
            }
        }
        return grouped;
    }

    /// Completes when the topic's partitions exist in their raft groups, or after a timeout.
    ///
    /// @param openLocally completes when those with a replica on this node exist
    CompletableFuture<Void> awaitOpen(TopicView topic, CompletableFuture<Void> openLocally) {
        CompletableFuture<Void> ended = delays.after(OPEN_TIMEOUT_MS);
        var _ = openLocally.thenRun(() -> pollUntilOpen(topic, ended));
        return ended;
    }

    private void pollUntilOpen(TopicView topic, CompletableFuture<Void> ended) {
        List<Long> awaited = withoutLocalState(topic);
        var _ =
                current(awaited)
                        .thenAccept(
                                found -> {
                                    cache.putAll(found);
                                    if (found.size() == awaited.size()
                                            || topics.get().topic(topic.id()) == null) {
                                        ended.complete(null);
                                    } else if (!ended.isDone()) {
                                        var _ =
                                                delays.after(0)
                                                        .thenRun(() -> pollUntilOpen(topic, ended));
                                    }
                                });
    }

    private List<Long> withoutLocalState(TopicView topic) {
        return topic.partitionIds().stream()
                .filter(id -> localView(topic, TopicView.indexOf(id)) == null)
                .toList();
    }

    private @Nullable PartitionView localView(TopicView topic, int partition) {
        var replica =
                topic.hasPartition(partition)
                        ? service.serving(topic.raftGroups().get(partition))
                        : null;
        return replica == null ? null : replica.machine().partition(topic.partitionId(partition));
    }

    /// See [TopicStore#recentOffsets].
    @Nullable PartitionOffsets recent(TopicView topic, int partition) {
        PartitionView local = localView(topic, partition);
        if (local != null) {
            return PartitionReader.offsetsOf(local, -1);
        }
        cacheWasRead = true;
        return cache.get(topic.partitionId(partition));
    }

    /// Refreshes the cache. An unavailable partition keeps its last offsets. Call it every second.
    void tick() {
        if (!refresh.isDone() || (!cacheWasRead && ++idleTicks < IDLE_REFRESH_TICKS)) {
            return;
        }
        cacheWasRead = false;
        idleTicks = 0;
        TopicsView view = topics.get();
        List<Long> remote = new ArrayList<>();
        for (TopicView topic : view.all()) {
            remote.addAll(withoutLocalState(topic));
            cacheLocal(topic);
        }
        cache.keySet().removeIf(view::isDeleted);
        refresh = current(remote).thenAccept(cache::putAll);
    }

    /// Keeps the totals from dropping when a replica leaves this node.
    private void cacheLocal(TopicView topic) {
        for (int i = 0; i < topic.partitions(); i++) {
            PartitionView local = localView(topic, i);
            if (local != null) {
                cache.put(local.id(), PartitionReader.offsetsOf(local, -1));
            }
        }
    }
}
