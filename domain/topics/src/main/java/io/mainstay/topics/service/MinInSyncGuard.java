package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Enforces `min.insync.replicas` for the partitions of one raft group.
///
/// Every write is committed on a majority, so only a higher value needs enforcement. Such a write
/// is rejected while too few replicas are in sync, and the leader acknowledges it when enough
/// replicas have synced it. A former leader completes its writes from the reports of its successor,
/// even after its own replica is removed. Thread-safe.
final class MinInSyncGuard {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RaftGroup group;
    private final Clock clock;

    /// Committed writes in log order. Guarded by itself.
    private final Deque<Pending> pending = new ArrayDeque<>();

    private record Pending(
            int replicas,
            int term,
            long endOffset,
            long sinceNanos,
            Supplier<@Nullable GroupState> reported,
            Result<AppendedBatch> outcome,
            Consumer<Result<AppendedBatch>> done) {}

    MinInSyncGuard(RaftGroup group, Clock clock) {
        this.group = group;
        this.clock = clock;
    }

    /// Returns the number of replicas that must sync a write, or 0 if a majority is enough.
    int requiredReplicas(TopicView topic) {
        long configured = topic.legacy() ? 1 : topic.number(TopicSetting.MIN_INSYNC_REPLICAS);
        int replicas = configured <= 2 ? 0 : group.status().voters().size();
        int required = (int) Math.min(configured, replicas);
        return required <= replicas / 2 + 1 ? 0 : required;
    }

    /// @param inSync counts the partition's in-sync replicas
    /// @param reported returns the latest report of the raft group
    /// @param write appends the batch and reports to the given callback; not called if it is
    ///     rejected
    void append(
            TopicView topic,
            IntSupplier inSync,
            Supplier<@Nullable GroupState> reported,
            Consumer<Consumer<Result<AppendedBatch>>> write,
            Consumer<Result<AppendedBatch>> done) {
        int required = requiredReplicas(topic);
        if (required == 0) {
            write.accept(done);
            return;
        }
        int inSyncCount = inSync.getAsInt();
        if (inSyncCount < required) {
            done.accept(
                    new Result.Rejected<>(
                            AppendError.BUSY,
                            "Topic '%s' has %d in-sync replicas, below min.insync.replicas (%d)"
                                    .formatted(topic.name(), inSyncCount, required)));
            return;
        }
        write.accept(outcome -> onResult(outcome, required, reported, done));
    }

    private void onResult(
            Result<AppendedBatch> outcome,
            int required,
            Supplier<@Nullable GroupState> reported,
            Consumer<Result<AppendedBatch>> done) {
        GroupStatus status = group.status();
        if (!outcome.isApplied()) {
            done.accept(outcome);
        } else {
            synchronized (pending) {
                pending.add(
                        new Pending(
                                required,
                                status.term(),
                                status.appliedOffset() + 1,
                                clock.nanoTime(),
                                reported,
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
                if (!replicated && clock.nanoTime() - first.sinceNanos() < TIMEOUT_NANOS) {
                    return;
                }
                pending.removeFirst();
            }
            first.done().accept(replicated ? first.outcome() : notEnoughReplicas(first.replicas()));
        }
    }

    boolean isIdle() {
        synchronized (pending) {
            return pending.isEmpty();
        }
    }

    private boolean isReplicated(Pending write) {
        GroupStatus status = group.status();
        long acked =
                status.voters().stream()
                        .filter(
                                node ->
                                        group.followerAcks()
                                                .has(node, write.term(), write.endOffset()))
                        .count();
        if (status.role() == RaftGroup.Role.LEADER && status.term() == write.term()) {
            return isEnough(acked, write, status.voters());
        }
        return 1 + acked >= write.replicas() || isReportedBySuccessor(write);
    }

    /// The write is committed, so the leaders from its term on have it at the same offset.
    private static boolean isReportedBySuccessor(Pending write) {
        GroupState state = write.reported().get();
        if (state == null || state.term() < write.term() || state.followers().isEmpty()) {
            return false;
        }
        long acked =
                state.followers().stream()
                        .filter(each -> each.voter() && each.endOffset() >= write.endOffset())
                        .count();
        return isEnough(acked, write, state.voters());
    }

    /// The group has an extra voter during a move, which may be gone by now.
    private static boolean isEnough(long followers, Pending write, List<Integer> voters) {
        return 1 + followers >= Math.min(write.replicas(), voters.size());
    }

    private static Result<AppendedBatch> notEnoughReplicas(int required) {
        return new Result.Unknown<>(
                "The batch is stored on a majority, but on fewer replicas than min.insync.replicas (%d)"
                        .formatted(required));
    }
}
