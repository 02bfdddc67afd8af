package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.state.HeldBatches;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.HeldEntry;
import io.mainstay.topics.view.HeldSummary;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// Passes the held batches that are due in one raft group to a handler, in bounded rounds and one
/// round at a time. Partitions take turns. Thread-safe.
final class DueBatchPoller {
    private static final int MAX_ROUND_BYTES = 1 << 20;
    private static final int MAX_RELEASES = 1024;
    private static final int MAX_CHECKS = 64;

    record Due(long partition, HeldEntry entry) {}

    private final Replica<PartitionsMachine, Result<AppendedBatch>> replica;
    private final ClusterClock clock;
    private final boolean forCheck;
    private final Function<List<Due>, CompletableFuture<Boolean>> handler;
    private final AtomicBoolean running = new AtomicBoolean();

    /// The partition that the last round ended with. Apply thread, like `roundBytes`.
    private long lastPartition;

    private long roundBytes;

    /// @param forCheck whether to poll for checks instead of releases
    /// @param handler called on the apply thread; its result is whether to poll again at once
    DueBatchPoller(
            Replica<PartitionsMachine, Result<AppendedBatch>> replica,
            ClusterClock clock,
            boolean forCheck,
            Function<List<Due>, CompletableFuture<Boolean>> handler) {
        this.replica = replica;
        this.clock = clock;
        this.forCheck = forCheck;
        this.handler = handler;
    }

    void poll() {
        var summaries = replica.machine().heldSummaries();
        if (summaries.isEmpty() || running.get() || !replica.isLeader()) {
            return;
        }
        long nowMs = nowMs();
        if (summaries.values().stream().anyMatch(summary -> isDue(summary, nowMs))
                && running.compareAndSet(false, true)) {
            replica.group().execute(this::runRound, () -> running.set(false));
        }
    }

    private long nowMs() {
        long groupMs = replica.group().timeMs();
        return forCheck ? groupMs : clock.read().reachedMs(groupMs);
    }

    private boolean isDue(HeldSummary summary, long nowMs) {
        return forCheck
                ? summary.nextCheckMs() <= nowMs
                : summary.hasCommits() || summary.nextReleaseMs() <= nowMs;
    }

    private void runRound() {
        CompletableFuture<Boolean> handled = CompletableFuture.completedFuture(false);
        try {
            var summaries = replica.machine().heldSummaries();
            List<Due> round = new ArrayList<>();
            long after = lastPartition;
            roundBytes = 0;
            collect(summaries.tailMap(after, false), round);
            collect(summaries.headMap(after, true), round);
            handled = handler.apply(round);
        } finally {
            var _ =
                    handled.whenComplete(
                            (again, failure) -> {
                                running.set(false);
                                if (failure == null && again) {
                                    poll();
                                }
                            });
        }
    }

    private void collect(Map<Long, HeldSummary> summaries, List<Due> round) {
        long nowMs = nowMs();
        summaries.forEach(
                (partition, summary) -> {
                    if (hasRoom(round)
                            && isDue(summary, nowMs)
                            && replica.machine().held(partition) instanceof HeldBatches held) {
                        lastPartition = partition;
                        held.forEachDue(
                                forCheck,
                                nowMs,
                                entry -> {
                                    round.add(new Due(partition, entry));
                                    roundBytes += entry.status().bytes();
                                    return hasRoom(round);
                                });
                    }
                });
    }

    private boolean hasRoom(List<Due> round) {
        return roundBytes < MAX_ROUND_BYTES
                && round.size() < (forCheck ? MAX_CHECKS : MAX_RELEASES);
    }
}
