package io.mainstay.log.service;

import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.ArrivalMark;
import io.mainstay.log.api.TopicSetting;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.api.TopicsView;
import io.mainstay.log.compact.CompactionPass;
import io.mainstay.log.compact.NewestOffsets;
import io.mainstay.log.compact.Sieve;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.rules.RetentionRules;
import io.mainstay.log.view.BatchPlace;
import io.mainstay.log.view.PartitionView;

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

/// Compacts the partitions that are led here, one after the other, when a topic's settings say that it is worth it. They mean what they mean in Kafka, where
/// whole files are looked at; here only the newest batch of a partition is never touched.
final class Compaction {

    private static final Logger LOG = LoggerFactory.getLogger(Compaction.class);

    /// So many new bytes are worth a pass whatever `segment.bytes` says.
    private static final long WORTH_BYTES = 16L << 20;

    /// For keys: a thirty-second of the heap, 350,000 of them for each 256 MiB.
    private static final long KEY_BYTES = Math.max(1L << 20, Runtime.getRuntime().maxMemory() / 32);

    private static final long ANSWER_SECONDS = 30;

    private final Map<Integer, LogGroup> groups;
    private final Supplier<TopicsView> topics;
    private volatile boolean ending;

    Compaction(Map<Integer, LogGroup> groups, Supplier<TopicsView> topics) {
        this.groups = groups;
        this.topics = topics;
    }

    /// On a thread of its own: a pass reads and writes a whole partition.
    void run() {
        for (TopicView topic : topics.get().all()) {
            if (topic.isCompacted()) {
                for (int i = 0; i < topic.partitions() && !ending; i++) {
                    compact(topic, i);
                }
            }
        }
    }

    /// Ends after the present step.
    void end() {
        ending = true;
    }

    private void compact(TopicView topic, int partition) {
        LogGroup group = groups.get(topic.groups().get(partition));
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partition(partition));
        if (group == null || view == null || !group.isLed()) {
            return;
        }
        try {
            long nowMs = group.group().timeMs();
            long most = mostOffset(topic, view, nowMs);
            if (most > Math.max(view.start(), view.compaction().end())
                    && isDue(topic, view, nowMs)) {
                Sieve sieve =
                        new Sieve(
                                new NewestOffsets(KEY_BYTES),
                                view.aborted(),
                                nowMs,
                                topic.number(TopicSetting.DELETE_RETENTION_MS));
                boolean done = new CompactionPass(view, new Steps(group), sieve).run(most);
                LOG.debug(
                        "topic {}: a pass over partition {} {}",
                        topic.name(),
                        partition,
                        done ? "is finished" : "was given up");
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.warn("topic {}: partition {} is not compacted", topic.name(), partition, e);
        }
    }

    /// What is newer stays as it is.
    private static long mostOffset(TopicView topic, PartitionView view, long nowMs) {
        BatchPlace last = view.last();
        if (last == null) {
            return view.start();
        }
        long most = Math.min(view.stableEnd(), last.baseOffset());
        long lagMs = topic.number(TopicSetting.MIN_COMPACTION_LAG_MS);
        long youngMs = nowMs - lagMs + 1;
        long oldBefore =
                Math.max(
                        view.compaction().end(),
                        RetentionRules.markOf(topic, view).arrivedBefore(youngMs));
        BatchPlace young = lagMs <= 0 ? null : view.since(youngMs, oldBefore);
        return young == null ? most : Math.min(most, young.baseOffset());
    }

    private static boolean isDue(TopicView topic, PartitionView view, long nowMs) {
        long dirty = view.compaction().dirtyBytes();
        long from = Math.max(view.start(), view.compaction().end());
        List<BatchPlace> oldest = view.batches(from, view.end(), 1);
        long ageMs = oldest.isEmpty() ? 0 : nowMs - oldest.getFirst().newestMs();
        ArrivalMark mark = RetentionRules.markOf(topic, view);
        if (from < mark.endOffset()) {
            ageMs = Math.max(ageMs, nowMs - mark.timeMs());
        }
        if (ageMs > topic.number(TopicSetting.MAX_COMPACTION_LAG_MS)) {
            return true;
        }
        boolean worth =
                dirty >= Math.min(WORTH_BYTES, topic.number(TopicSetting.SEGMENT_BYTES))
                        || ageMs >= topic.number(TopicSetting.SEGMENT_MS);
        double least = Double.parseDouble(topic.setting(TopicSetting.MIN_CLEANABLE_DIRTY_RATIO));
        return worth && dirty >= least * view.bytes();
    }

    private final class Steps implements CompactionPass.Log {

        private final LogGroup group;

        Steps(LogGroup group) {
            this.group = group;
        }

        @Override
        public ByteBuffer read(BatchPlace place) throws IOException {
            return group.group().payloads().read(place.address(), place.bytes());
        }

        @Override
        public boolean write(List<ByteBuffer> commands) {
            CompletableFuture<?>[] answers = new CompletableFuture<?>[commands.size()];
            for (int i = 0; i < answers.length; i++) {
                CompletableFuture<AppendOutcome> answer = new CompletableFuture<>();
                group.propose(commands.get(i), answer::complete);
                answers[i] = answer;
            }
            return await(answers);
        }

        @Override
        public boolean writeLarge(ByteBuffer head, ByteBuffer batch) {
            CompletableFuture<AppendOutcome> answer = new CompletableFuture<>();
            group.proposeLarge(head, batch, answer::complete);
            return await(answer);
        }

        /// Above what producers may write, since a batch can grow when it is compressed again.
        @Override
        public int maxBatchBytes() {
            return group.group().acceptsLargeCommands()
                    ? LargeCommands.MAX_BYTES
                    : BatchRules.MAX_SMALL_BYTES;
        }

        private boolean await(CompletableFuture<?>... answers) {
            try {
                CompletableFuture.allOf(answers).get(ANSWER_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } catch (ExecutionException | TimeoutException e) {
                return false;
            }
            for (CompletableFuture<?> answer : answers) {
                if (!(answer.resultNow() instanceof AppendOutcome.Stored)) {
                    return false;
                }
            }
            return !ending;
        }
    }
}
