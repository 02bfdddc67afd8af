package io.mainstay.log.stream;

import io.mainstay.log.api.Acl;
import io.mainstay.log.api.AclStore;
import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.LogPosition;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.ReadOutcome;
import io.mainstay.log.api.TopicChange;
import io.mainstay.log.api.TopicOutcome;
import io.mainstay.log.api.TopicView;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;

import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// [TopicRecords] over [Logs]. A topic that an ACL is about is closed to streams, whose readers are not known here.
public final class StreamRecords implements TopicRecordAccess, AutoCloseable {

    private static final String CLOSED =
            "ACLs are about the topic '%s': only Kafka's clients may use it";

    private final Logs logs;
    private final AclStore acls;
    private final Set<String> internal;

    /// Unfold records, which may take a while.
    private final WorkerPool workers;

    /// @param internal topics of the node itself
    public StreamRecords(Logs logs, AclStore acls, Set<String> internal, Threads threads) {
        this.logs = logs;
        this.acls = acls;
        this.internal = internal;
        this.workers = new WorkerPool(threads, "mainstay-topic-streams", 1);
    }

    private boolean isClosed(String topic) {
        return internal.contains(topic)
                || acls.present().all().stream().anyMatch(acl -> acl.covers(Acl.TOPIC, topic));
    }

    private @Nullable TopicView open(String topic, int partition) {
        TopicView known = logs.topics().topic(topic);
        return known == null || !known.has(partition) || isClosed(topic) ? null : known;
    }

    @Override
    public CompletableFuture<String> ensureTopic(String topic) {
        if (isClosed(topic)) {
            return CompletableFuture.completedFuture(CLOSED.formatted(topic));
        }
        TopicView known = logs.topics().topic(topic);
        return known == null
                ? logs.change(new TopicChange.Create(topic, 1, Map.of())).thenApply(this::problem)
                : CompletableFuture.completedFuture(problem(known));
    }

    private String problem(TopicView topic) {
        return logs.latest(topic, 0) == null && logs.leadership(topic, 0) == null
                ? "this node has no copy of topics: connect to one of the first three"
                : "";
    }

    private String problem(TopicOutcome outcome) {
        return switch (outcome) {
            case TopicOutcome.Done(TopicView topic) -> problem(topic);
            case TopicOutcome.Refused(var reason, String message) ->
                    reason == TopicOutcome.Reason.EXISTS ? "" : message;
            case TopicOutcome.Unknown(String message) -> message;
        };
    }

    @Override
    public int partitionCount(String topic) {
        TopicView known = logs.topics().topic(topic);
        return known == null ? 0 : known.partitions();
    }

    @Override
    public int partitionOf(byte[] key, int partitions) {
        return BuiltInPartitioner.partitionForKey(key, partitions);
    }

    @Override
    public void append(
            String topic, int partition, List<Entry> records, Consumer<PublishOutcome> done) {
        TopicView known = open(topic, partition);
        if (known == null) {
            done.accept(PublishOutcome.REJECTED);
            return;
        }
        logs.appendAnywhere(
                known,
                partition,
                RecordBatches.of(records),
                outcome -> done.accept(outcome(outcome)));
    }

    private static PublishOutcome outcome(AppendOutcome outcome) {
        return switch (outcome) {
            case AppendOutcome.Stored _, AppendOutcome.Duplicate _ -> PublishOutcome.CONFIRMED;
            case AppendOutcome.Unknown _ -> PublishOutcome.FAILED;
            case AppendOutcome.Refused refused ->
                    switch (refused.reason()) {
                        case INVALID, INVALID_TIMESTAMP, TOO_LARGE, BROKEN, NO_PARTITION ->
                                PublishOutcome.REJECTED;
                        case NOT_LEADER,
                                SEQUENCE_GAP,
                                NOT_FIRST,
                                OLD_PRODUCER,
                                UNKNOWN_PRODUCER,
                                NO_TRANSACTION,
                                OUTSIDE_TRANSACTION,
                                CONCURRENT_TRANSACTION,
                                BUSY ->
                                PublishOutcome.FAILED;
                    };
        };
    }

    @Override
    public @Nullable Offsets offsets(String topic, int partition) {
        TopicView known = open(topic, partition);
        LogPosition position = known == null ? null : logs.latest(known, partition);
        return position == null
                ? null
                : new Offsets(
                        position.start(), position.end(), position.stableEnd(), position.bytes());
    }

    @Override
    public void read(String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done) {
        TopicView known = open(topic, partition);
        if (known == null) {
            done.accept(new ReadResult(List.of(), offset, "the topic '%s' is gone".formatted(topic)));
            return;
        }
        logs.readCopy(
                new Logs.Read(known, partition, offset, maxBytes, true),
                outcome ->
                        workers.submit(
                                () -> {
                                    ReadResult piece;
                                    try {
                                        piece = piece(outcome, offset);
                                    } catch (RuntimeException e) {
                                        piece = unreadable(offset, e.toString());
                                    }
                                    done.accept(piece);
                                }));
    }

    private static ReadResult unreadable(long offset, String why) {
        return new ReadResult(
                List.of(),
                offset,
                "records at offset %d cannot be read: %s".formatted(offset, why));
    }

    private static ReadResult piece(ReadOutcome outcome, long offset) {
        return switch (outcome) {
            case ReadOutcome.Found(LogPosition position, var records, var aborted) -> {
                if (records.bytes() == 0) {
                    // Compaction left nothing up to there.
                    yield new ReadResult(List.of(), Math.max(offset, position.stableEnd()), "");
                }
                RecordBatches.Read read = RecordBatches.from(offset, records.copy(), aborted);
                yield new ReadResult(read.records(), read.next(), "");
            }
            case ReadOutcome.OutOfRange(LogPosition position) ->
                    new ReadResult(List.of(), Math.max(offset, position.start()), "");
            case ReadOutcome.NoPartition _ -> new ReadResult(List.of(), offset, "the topic is gone");
            case ReadOutcome.NotLeader _ -> new ReadResult(List.of(), offset, "");
            case ReadOutcome.Damaged(String message) -> unreadable(offset, message);
        };
    }

    @Override
    public void findOffsetByTime(String topic, int partition, long timeMs, Consumer<Long> done) {
        TopicView known = open(topic, partition);
        LogPosition position = known == null ? null : logs.latest(known, partition);
        if (known == null || position == null) {
            done.accept(0L);
            return;
        }
        // After a failure the reader starts at the oldest record, which skips none.
        var _ =
                logs.offsetForTime(known, partition, timeMs)
                        .thenApply(
                                found -> found.map(Logs.TimedOffset::offset).orElse(position.end()))
                        .exceptionally(_ -> position.start())
                        .thenAccept(done);
    }

    @Override
    public AutoCloseable watch(String topic, int partition, Runnable changed) {
        TopicView known = logs.topics().topic(topic);
        return known == null ? () -> {} : logs.watch(List.of(known.partition(partition)), changed);
    }

    @Override
    public void close() {
        workers.close();
    }
}
