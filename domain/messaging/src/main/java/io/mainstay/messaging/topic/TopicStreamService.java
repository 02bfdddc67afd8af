package io.mainstay.messaging.topic;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Offsets;
import io.mainstay.messaging.queue.leader.TopicWriter;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Provides topic-backed streams to all sessions of the node. Thread-safe.
public final class TopicStreamService {

    private final Clock clock;
    private final MemoryPool readAheadBudget;
    private volatile Supplier<@Nullable TopicRecordAccess> records = () -> null;

    public TopicStreamService(Clock clock, MemoryPool readAheadBudget) {
        this.readAheadBudget = readAheadBudget;
        this.clock = clock;
    }

    /// @param access supplies `null` until the topics domain has started; publishing to topics
    ///     fails until then
    public void setRecordAccess(Supplier<@Nullable TopicRecordAccess> access) {
        records = access;
    }

    /// Adds support for topic-backed streams to a session that handles only queues.
    public QueueSession wrap(QueueSession queues, Executor executor) {
        return new TopicStreamSession(queues, this, executor);
    }

    @Nullable TopicRecordAccess records() {
        return records.get();
    }

    public TopicWriter writer() {
        return new RoundWriter(this);
    }

    MemoryPool readAheadBudget() {
        return readAheadBudget;
    }

    long nowMs() {
        return clock.wallMs();
    }

    /// Returns the raft group that stores a queue's messages. For a topic-backed stream, that is the
    /// group of its first partition.
    public int raftGroupOf(QueueView queue) {
        TopicBackedStream stream = TopicBackedStream.of(queue);
        TopicRecordAccess access = stream == null ? null : records();
        int group =
                stream == null || access == null
                        ? -1
                        : access.raftGroupOf(stream.topic(), Math.max(0, stream.partition()));
        return group < 0 ? queue.group() : group;
    }

    /// Returns the stats of a topic-backed stream, or `null` for any other queue.
    public @Nullable QueueStats stats(QueueView queue) {
        TopicBackedStream stream = TopicBackedStream.of(queue);
        TopicRecordAccess access = stream == null ? null : records();
        if (stream == null || access == null) {
            return null;
        }
        return recentStats(stream, access);
    }

    static QueueStats recentStats(TopicBackedStream stream, TopicRecordAccess access) {
        List<Offsets> all = new ArrayList<>();
        for (int partition : stream.partitions(access.partitionCount(stream.topic()))) {
            Offsets offsets = access.recentOffsets(stream.topic(), partition);
            if (offsets != null) {
                all.add(offsets);
            }
        }
        return TopicStreamSession.sumStats(all);
    }
}
