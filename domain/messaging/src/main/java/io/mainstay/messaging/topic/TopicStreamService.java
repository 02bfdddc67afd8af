package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Offsets;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Streams that show topics, for all sessions of the node. Thread-safe.
public final class TopicStreamService {

    private final Clock clock;
    private volatile Supplier<@Nullable TopicRecordAccess> records = () -> null;

    public TopicStreamService(Clock clock) {
        this.clock = clock;
    }

    /// @param access gives `null` until the log has started: nothing can be published to topics
    ///     before
    public void setRecordAccess(Supplier<@Nullable TopicRecordAccess> access) {
        records = access;
    }

    /// Puts topics over a session that knows queues only.
    public QueueSession wrap(QueueSession queues, Executor executor) {
        return new TopicStreamSession(queues, this, executor);
    }

    @Nullable TopicRecordAccess records() {
        return records.get();
    }

    long nowMs() {
        return clock.wallMs();
    }

    /// Of a stream that shows a topic; `null`: it does not.
    public @Nullable QueueStats stats(QueueView queue) {
        TopicBackedStream stream = TopicBackedStream.of(queue);
        TopicRecordAccess access = stream == null ? null : records();
        if (stream == null || access == null) {
            return null;
        }
        List<Offsets> all = new ArrayList<>();
        for (int partition = 0; partition < access.partitionCount(stream.topic()); partition++) {
            if (stream.partition() == TopicBackedStream.ALL_PARTITIONS || stream.partition() == partition) {
                Offsets offsets = access.offsets(stream.topic(), partition);
                if (offsets != null) {
                    all.add(offsets);
                }
            }
        }
        return TopicStreamSession.sumStats(all);
    }
}
