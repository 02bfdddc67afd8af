package io.mainstay.topics.service;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AppendOutcome;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Enforces `min.insync.replicas` for the partitions of one raft group.
///
/// Every write is committed on a majority, so only a higher value needs enforcement. Such a write
/// is rejected while too few replicas are in sync, and the leader acknowledges it when enough
/// replicas have synced it. A node that forwarded the write cannot observe that, and rechecks the
/// in-sync replicas instead. Thread-safe.
final class MinInSyncGuard {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RaftGroup group;
    private final Clock clock;

    /// Committed writes in log order. Guarded by itself.
    private final Deque<Pending> pending = new ArrayDeque<>();

    private volatile boolean closed;

    private record Pending(
            int replicas,
            int term,
            long endOffset,
            long sinceNanos,
            AppendOutcome outcome,
            Consumer<AppendOutcome> done) {}

    MinInSyncGuard(RaftGroup group, Clock clock) {
        this.group = group;
        this.clock = clock;
    }

    /// @param inSync counts the partition's in-sync replicas
    /// @param write appends the batch and reports to the given callback; not called if it is
    ///     rejected
    void append(
            TopicView topic,
            IntSupplier inSync,
            Consumer<Consumer<AppendOutcome>> write,
            Consumer<AppendOutcome> done) {
        long configured = topic.legacy() ? 1 : topic.number(TopicSetting.MIN_INSYNC_REPLICAS);
        int replicas = configured <= 2 ? 0 : group.status().voters().size();
        int required = (int) Math.min(configured, replicas);
        if (required <= replicas / 2 + 1) {
            write.accept(done);
            return;
        }
        int inSyncCount = inSync.getAsInt();
        if (inSyncCount < required) {
            done.accept(
                    new AppendOutcome.Rejected(
                            AppendOutcome.Reason.BUSY,
                            "Topic '%s' has %d in-sync replicas, below min.insync.replicas (%d)"
                                    .formatted(topic.name(), inSyncCount, required)));
            return;
        }
        write.accept(outcome -> onResult(outcome, required, inSync, done));
    }

    private void onResult(
            AppendOutcome outcome, int required, IntSupplier inSync, Consumer<AppendOutcome> done) {
        GroupStatus status = group.status();
        if (!(outcome instanceof AppendOutcome.Stored
                || outcome instanceof AppendOutcome.Duplicate)) {
            done.accept(outcome);
        } else if (status.role() != RaftGroup.Role.LEADER) {
            done.accept(inSync.getAsInt() >= required ? outcome : notEnoughReplicas(required));
        } else {
            synchronized (pending) {
                pending.add(
                        new Pending(
                                required,
                                status.term(),
                                status.appliedOffset() + 1,
                                clock.nanoTime(),
                                outcome,
                                done));
            }
            poll();
        }
    }

    /// Completes the writes that are replicated or have timed out. Call it after each
    /// acknowledgement of a follower, and periodically.
    void poll() {
        while (true) {
            Pending first;
            boolean replicated;
            synchronized (pending) {
                first = pending.peekFirst();
                if (first == null) {
                    return;
                }
                replicated = isReplicated(first);
                if (!replicated
                        && !closed
                        && clock.nanoTime() - first.sinceNanos() < TIMEOUT_NANOS) {
                    return;
                }
                pending.removeFirst();
            }
            first.done().accept(replicated ? first.outcome() : notEnoughReplicas(first.replicas()));
        }
    }

    /// Completes the pending writes, because the replica has stopped.
    void close() {
        closed = true;
        poll();
    }

    private boolean isReplicated(Pending write) {
        long followers =
                group.status().voters().stream()
                        .filter(
                                node ->
                                        group.followerAcks()
                                                .has(node, write.term(), write.endOffset()))
                        .count();
        return 1 + followers >= write.replicas();
    }

    private static AppendOutcome notEnoughReplicas(int required) {
        return new AppendOutcome.Unknown(
                "The batch is stored on a majority, but on fewer replicas than min.insync.replicas (%d)"
                        .formatted(required));
    }
}
