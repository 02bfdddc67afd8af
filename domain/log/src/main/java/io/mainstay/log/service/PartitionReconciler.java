package io.mainstay.log.service;

import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.api.TopicsView;
import io.mainstay.log.command.PartitionCommandCodec;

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

/// Sees to it that the raft groups have the partitions that `meta` says, and no others: those that are led here. What did not succeed is tried again.
final class PartitionReconciler {

    private final Map<Integer, PartitionRaftGroup> groups;
    private final Supplier<TopicsView> topics;

    /// Who waits for a partition to be there.
    private final Map<Long, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();

    private TopicsView knownTopics = TopicsView.NONE;
    private volatile boolean needsReconcile;

    PartitionReconciler(Map<Integer, PartitionRaftGroup> groups, Supplier<TopicsView> topics) {
        this.groups = groups;
        this.topics = topics;
    }

    /// Apply thread: there is another view.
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
            // An empty partition takes next to nothing, and without it nothing of the topic works.
            group.proposeFreeing(
                    command, outcome -> needsReconcile |= !(outcome instanceof AppendOutcome.Stored));
        }
    }

    /// Compares everything. Any thread, one at a time.
    private void reconcileAll() {
        needsReconcile = false;
        // First what is there: a topic that is made meanwhile must not look like one that is gone.
        Map<Integer, List<Long>> existing = new HashMap<>();
        groups.forEach((id, group) -> existing.put(id, group.machine().partitions()));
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
                            .forEach(partition -> submit(group, PartitionCommandCodec.open(partition)));
                    existing.getOrDefault(id, List.of()).stream()
                            .filter(partition -> !desiredInGroup.contains(partition))
                            .filter(partition -> view.wasCreated(TopicView.numberOf(partition)))
                            .forEach(partition -> delete(group, partition));
                });
    }

    /// Everything is to be compared soon.
    void requestReconcile() {
        needsReconcile = true;
    }

    /// Now and then.
    void reconcileIfNeeded() {
        if (needsReconcile) {
            reconcileAll();
        }
    }

    /// Completes when all partitions of the topic with a member here are served.
    CompletableFuture<Void> open(TopicView topic) {
        List<CompletableFuture<Void>> missing = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            long id = topic.partitionId(i);
            PartitionRaftGroup group = groups.get(topic.raftGroups().get(i));
            if (group != null && group.machine().partition(id) == null) {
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

    /// A partition is there, or gone. Apply thread.
    void onPartitionChanged(long partition) {
        CompletableFuture<Void> opened = awaited.remove(partition);
        if (opened != null) {
            opened.complete(null);
        }
    }
}
