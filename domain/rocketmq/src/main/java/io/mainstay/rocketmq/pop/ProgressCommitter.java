package io.mainstay.rocketmq.pop;

import io.mainstay.kernel.runtime.Replica;
import io.mainstay.rocketmq.pop.state.CursorKey;
import io.mainstay.rocketmq.pop.state.PopCommand;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.rocketmq.pop.state.PopMachine.Progress;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.topics.api.CommittedOffset;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Commits the floors of a raft group's cursors as their groups' offsets, and drops obsolete cursors. Runs at the leader, one pass at a time.
final class ProgressCommitter {
    /// An unchanged offset is committed again after this time, so that it does not expire.
    private static final long RECOMMIT_MS = Duration.ofMinutes(5).toMillis();

    /// A cursor without unacked messages is equivalent to its committed offset.
    private static final long IDLE_MS = Duration.ofMinutes(10).toMillis();

    private static final long ABANDONED_MS = Duration.ofDays(7).toMillis();
    private static final int MAX_COMMITS_PER_PASS = 1_000;

    private record Commit(CommittedOffset offset, long atMs) {}

    private final Replica<PopMachine, PopReply> replica;
    private final CursorStore store;
    private final Supplier<TopicsView> topics;
    private final Map<CursorKey, Commit> commits = new ConcurrentHashMap<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /// @param topics the view of the cluster
    ProgressCommitter(
            Replica<PopMachine, PopReply> replica, CursorStore store, Supplier<TopicsView> topics) {
        this.replica = replica;
        this.store = store;
        this.topics = topics;
    }

    void tick() {
        if (replica.machine().hasCursors() && isRunning.compareAndSet(false, true)) {
            CompletableFuture<List<Progress>> cursors = new CompletableFuture<>();
            replica.read(PopMachine::progress, result -> result.complete(cursors));
            var _ =
                    cursors.thenCompose(this::commitAll)
                            .whenComplete((_, _) -> isRunning.set(false));
        }
    }

    private CompletableFuture<Void> commitAll(List<Progress> cursors) {
        List<Progress> due = new ArrayList<>(cursors);
        due.removeIf(
                cursor ->
                        commits.get(cursor.key()) instanceof Commit last
                                && last.offset().equals(offsetOf(cursor))
                                && store.nowMs() - last.atMs() < RECOMMIT_MS);
        Collections.shuffle(due, store.random());
        return CompletableFuture.allOf(
                due.stream()
                        .limit(MAX_COMMITS_PER_PASS)
                        .map(this::commit)
                        .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> commit(Progress cursor) {
        long partition = cursor.key().partition();
        TopicView topic = topics.get().topicOf(partition);
        if (topic == null) {
            return dropIf(topics.get().isDeleted(partition), cursor);
        }
        GroupQueue queue =
                new GroupQueue(topic, TopicView.indexOf(partition), cursor.key().group());
        return store.fetch(queue)
                .thenCompose(
                        found ->
                                CursorStore.epochOf(found) == cursor.epoch()
                                        ? advance(queue, found, cursor)
                                        : dropIf(true, cursor));
    }

    private CompletableFuture<Void> advance(
            GroupQueue queue, CommittedOffset found, Progress cursor) {
        return store.commit(queue, found, offsetOf(cursor))
                .thenCompose(
                        isSet -> {
                            if (isSet) {
                                commits.put(
                                        cursor.key(), new Commit(offsetOf(cursor), store.nowMs()));
                            }
                            long unusedMs =
                                    Math.min(store.clock().wallMs(), store.clock().retentionMs())
                                            - cursor.changedMs();
                            return dropIf(
                                    isSet
                                            && unusedMs
                                                    > (cursor.hasUnacked()
                                                            ? ABANDONED_MS
                                                            : IDLE_MS),
                                    cursor);
                        });
    }

    private CompletableFuture<Void> dropIf(boolean isObsolete, Progress cursor) {
        if (!isObsolete) {
            return CompletableFuture.allOf();
        }
        commits.remove(cursor.key());
        return CompletableFuture.allOf(
                store.write(replica.id(), new PopCommand.Drop(cursor.key(), cursor.version())));
    }

    private static CommittedOffset offsetOf(Progress cursor) {
        return CursorStore.committed(cursor.floor(), cursor.epoch());
    }
}
