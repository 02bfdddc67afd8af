package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.PartitionCommandCodec;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Creates and deletes partitions in the raft groups that this node leads, so that they match the
/// topics in `meta`. Failed commands are retried.
final class PartitionReconciler {

    private final Map<Integer, PartitionRaftGroup> groups;
    private final Supplier<TopicsView> topics;

    /// Futures that complete when a partition exists, by partition id.
    private final Map<Long, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();

    private TopicsView knownTopics = TopicsView.NONE;
    private volatile boolean needsReconcile;

    PartitionReconciler(Map<Integer, PartitionRaftGroup> groups, Supplier<TopicsView> topics) {
        this.groups = groups;
        this.topics = topics;
    }

    /// Called on the apply thread with each new view.
    void onTopicsChanged(TopicsView view) {
        for (TopicView topic : view.all()) {
            TopicView before = knownTopics.topic(topic.id());
            if (before == null || before.partitions() != topic.partitions()) {
                for (int i = before == null ? 0 : before.partitions();
                        i < topic.partitions();
                        i++) {
                    open(topic, i);
                }
            }
        }
        for (TopicView topic : knownTopics.all()) {
            if (view.topic(topic.id()) == null) {
                for (int i = 0; i < topic.partitions(); i++) {
                    delete(groups.get(topic.raftGroups().get(i)), topic.partitionId(i));
                }
            }
        }
        knownTopics = view;
    }

    private void open(TopicView topic, int partition) {
        submit(
                groups.get(topic.raftGroups().get(partition)),
                PartitionCommandCodec.open(topic.partitionId(partition)));
    }

    private void delete(@Nullable PartitionRaftGroup group, long partition) {
        submit(group, PartitionCommandCodec.delete(partition));
    }

    private void submit(@Nullable PartitionRaftGroup group, ByteBuffer command) {
        if (group != null && group.isLeader()) {
            // Proposed even when the disk is full: an empty partition takes almost no space, and
            // the topic is unusable without it.
            group.proposeFreeing(
                    command,
                    outcome -> {
                        if (!(outcome instanceof Result.Applied(AppendedBatch.Stored _))) {
                            requestReconcile();
                        }
                    });
        }
    }

    /// Reconciles all partitions. Any thread, but not concurrently.
    private void reconcileAll() {
        needsReconcile = false;

        TopicsView view = topics.get();
        Map<Integer, Set<Long>> desired = new HashMap<>();
        for (TopicView topic : view.all()) {
            for (int i = 0; i < topic.partitions(); i++) {
                int group = topic.raftGroups().get(i);
                desired.computeIfAbsent(group, g -> new HashSet<>()).add(topic.partitionId(i));
            }
        }
        groups.forEach(
                (id, group) -> {
                    Set<Long> desiredInGroup = desired.getOrDefault(id, Set.of());
                    desiredInGroup.stream()
                            .filter(partition -> group.machine().partition(partition) == null)
                            .forEach(
                                    partition ->
                                            submit(group, PartitionCommandCodec.open(partition)));
                    group.machine().partitions().stream()
                            .filter(view::isDeleted)
                            .forEach(partition -> delete(group, partition));
                });
    }

    /// Schedules a full reconciliation for the next tick.
    void requestReconcile() {
        needsReconcile = true;
    }

    /// Called periodically.
    void reconcileIfNeeded() {
        if (needsReconcile) {
            reconcileAll();
        }
    }

    /// Stops waiting for partitions whose replica has left this node, or whose topic was deleted.
    void releaseWaitersWithoutReplica() {
        for (long partition : awaited.keySet()) {
            TopicView topic = topics.get().topic(TopicView.numberOf(partition));
            PartitionRaftGroup group =
                    topic == null
                            ? null
                            : groups.get(topic.raftGroups().get(TopicView.indexOf(partition)));
            if (group == null || !group.isServing()) {
                onPartitionChanged(partition);
            }
        }
    }

    /// Completes when all of the topic's partitions with a local replica exist.
    CompletableFuture<Void> open(TopicView topic) {
        List<CompletableFuture<Void>> missing = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            long id = topic.partitionId(i);
            PartitionRaftGroup group = groups.get(topic.raftGroups().get(i));
            if (group != null && group.isServing() && group.machine().partition(id) == null) {
                CompletableFuture<Void> opened =
                        awaited.computeIfAbsent(id, p -> new CompletableFuture<>());
                missing.add(opened);
                if (group.machine().partition(id) != null) {
                    onPartitionChanged(id);
                }
            }
        }
        return CompletableFuture.allOf(missing.toArray(CompletableFuture[]::new));
    }

    /// Called on the apply thread when a partition was created, changed or deleted.
    void onPartitionChanged(long partition) {
        CompletableFuture<Void> opened = awaited.remove(partition);
        if (opened != null) {
            opened.complete(null);
        }
    }
}
