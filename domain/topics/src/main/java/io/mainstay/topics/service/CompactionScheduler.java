package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.compact.CompactionFilter;
import io.mainstay.topics.compact.CompactionPass;
import io.mainstay.topics.compact.KeyOffsetMap;
import io.mainstay.topics.rules.RetentionRules;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Compacts the partitions that this node leads, one at a time, when their topic's settings make
/// them due. The settings mean the same as in Kafka. Kafka compacts whole segments; here only a
/// partition's newest batch is exempt.
final class CompactionScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(CompactionScheduler.class);

    /// Caps `segment.bytes`: this many dirty bytes always make a partition a candidate.
    private static final long MAX_DIRTY_THRESHOLD_BYTES = 16L << 20;

    /// The memory for the offset map: 350,000 keys per 256 MiB of heap.
    private static final long OFFSET_MAP_BYTES = HeapLimit.COMPACTION_MAP.value();

    private static final long WRITE_TIMEOUT_SECONDS = 30;

    private final Map<Integer, PartitionRaftGroup> groups;
    private final Supplier<TopicsView> topics;
    private volatile boolean stopping;

    CompactionScheduler(Map<Integer, PartitionRaftGroup> groups, Supplier<TopicsView> topics) {
        this.groups = groups;
        this.topics = topics;
    }

    /// Runs on a dedicated thread, because a pass reads and rewrites a whole partition.
    void run() {
        for (TopicView topic : topics.get().all()) {
            if (topic.isCompacted()) {
                for (int i = 0; i < topic.partitions() && !stopping; i++) {
                    compact(topic, i);
                }
            }
        }
    }

    /// Stops after the current step.
    void stop() {
        stopping = true;
    }

    private void compact(TopicView topic, int partition) {
        PartitionRaftGroup group = groups.get(topic.raftGroups().get(partition));
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partitionId(partition));
        if (group == null || view == null || !group.isLeader()) {
            return;
        }
        try {
            long nowMs = group.group().retentionTimeMs();
            // A new tombstone is kept from the present on, also while retention ignores a gap.
            long gapMs = Math.max(0, group.group().timeMs() - nowMs);
            long limit = limitOffset(topic, view, nowMs);
            if (limit > Math.max(view.start(), view.compaction().end())
                    && isDue(topic, view, nowMs)) {
                CompactionFilter filter =
                        new CompactionFilter(
                                new KeyOffsetMap(OFFSET_MAP_BYTES),
                                view.aborted(),
                                nowMs,
                                gapMs
                                        + Math.min(
                                                topic.number(TopicSetting.DELETE_RETENTION_MS),
                                                Long.MAX_VALUE - gapMs));
                boolean done =
                        new CompactionPass(view, new RaftStorage(group, view.id()), filter)
                                .run(limit);
                LOG.debug(
                        "Topic '{}': compaction of partition {} {}",
                        topic.name(),
                        partition,
                        done ? "finished" : "was aborted");
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.warn("Topic '{}': compaction of partition {} failed", topic.name(), partition, e);
        }
    }

    /// Returns the offset from which records must not be compacted yet.
    private static long limitOffset(TopicView topic, PartitionView view, long nowMs) {
        BatchLocation last = view.lastBatch();
        if (last == null) {
            return view.start();
        }
        long limit = Math.min(view.stableEnd(), last.baseOffset());
        long lagMs = topic.number(TopicSetting.MIN_COMPACTION_LAG_MS);
        long tooRecentMs = nowMs - lagMs + 1;
        long oldBefore =
                Math.max(
                        view.compaction().end(),
                        RetentionRules.markOf(topic, view).arrivedBefore(tooRecentMs));
        BatchLocation firstTooRecent =
                lagMs <= 0 ? null : view.firstBatchSince(tooRecentMs, oldBefore);
        return firstTooRecent == null ? limit : Math.min(limit, firstTooRecent.baseOffset());
    }

    private static boolean isDue(TopicView topic, PartitionView view, long nowMs) {
        long dirty = view.compaction().dirtyBytes();
        long from = Math.max(view.start(), view.compaction().end());
        List<BatchLocation> oldest = view.batches(from, view.end(), 1);
        long ageMs = oldest.isEmpty() ? 0 : nowMs - oldest.getFirst().maxTimestampMs();
        ArrivalMark mark = RetentionRules.markOf(topic, view);
        if (from < mark.endOffset()) {
            ageMs = Math.max(ageMs, nowMs - mark.timeMs());
        }
        if (ageMs > topic.number(TopicSetting.MAX_COMPACTION_LAG_MS)) {
            return true;
        }
        boolean hasEnoughDirty =
                dirty
                                >= Math.min(
                                        MAX_DIRTY_THRESHOLD_BYTES,
                                        topic.number(TopicSetting.SEGMENT_BYTES))
                        || ageMs >= topic.number(TopicSetting.SEGMENT_MS);
        double minDirtyRatio =
                Double.parseDouble(topic.setting(TopicSetting.MIN_CLEANABLE_DIRTY_RATIO));
        return hasEnoughDirty && dirty >= minDirtyRatio * view.bytes();
    }

    private final class RaftStorage implements CompactionPass.Storage {

        private final PartitionRaftGroup group;

        private final PayloadStore payloads;

        RaftStorage(PartitionRaftGroup group, long partition) {
            this.payloads = group.payloads(partition);
            this.group = group;
        }

        @Override
        public ByteBuffer read(BatchLocation location) throws IOException {
            return payloads.read(location.address(), location.bytes());
        }

        @Override
        public boolean write(List<ByteBuffer> commands) {
            CompletableFuture<?>[] results = new CompletableFuture<?>[commands.size()];
            for (int i = 0; i < results.length; i++) {
                CompletableFuture<Result<AppendedBatch>> result = new CompletableFuture<>();
                group.propose(commands.get(i), result::complete);
                results[i] = result;
            }
            return await(results);
        }

        @Override
        public boolean writeLarge(ByteBuffer header, ByteBuffer batch) {
            CompletableFuture<Result<AppendedBatch>> result = new CompletableFuture<>();
            group.proposeLarge(header, batch, result::complete);
            return await(result);
        }

        /// Higher than the limit for producers, because a batch can grow when it is recompressed.
        @Override
        public int maxBatchBytes() {
            return LargeCommands.MAX_BYTES;
        }

        private boolean await(CompletableFuture<?>... results) {
            try {
                CompletableFuture.allOf(results).get(WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } catch (ExecutionException | TimeoutException e) {
                return false;
            }
            for (CompletableFuture<?> result : results) {
                if (!(result.resultNow() instanceof Result.Applied<?>(AppendedBatch.Stored _))) {
                    return false;
                }
            }
            return !stopping;
        }
    }
}
