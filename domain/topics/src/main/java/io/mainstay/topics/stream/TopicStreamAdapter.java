package io.mainstay.topics.stream;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.NamespaceLimits;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Implements [TopicRecordAccess] on top of [TopicStore], for AMQP streams whose messages are
/// stored in a topic. Streams cannot use a topic that has ACLs, because the identity of their
/// clients is not known here. Topic names are [qualified][QualifiedName].
public final class TopicStreamAdapter implements TopicRecordAccess, AutoCloseable {

    private static final String RESTRICTED_MESSAGE =
            "topic '%s' is internal or protected by ACLs, so only Kafka clients may use it";

    private static final long POLL_WAIT_MS = 5_000;

    /// The polls that wait for the next [#tick]; at most one per consumer.
    private final Queue<Runnable> backedOff = new ConcurrentLinkedQueue<>();

    private final TopicStore topicStore;
    private final TopicNamespaces namespaces;
    private final NamespaceLimits limits;
    private final Set<String> internal;

    /// Decompress and parse records, which may be slow.
    private final WorkerPool workers;

    /// @param internal the names of the node's internal topics
    public TopicStreamAdapter(
            TopicStore topicStore,
            TopicNamespaces namespaces,
            NamespaceLimits limits,
            Set<String> internal,
            Threads threads) {
        this.topicStore = topicStore;
        this.namespaces = namespaces;
        this.limits = limits;
        this.internal = internal;
        this.workers = new WorkerPool(threads, "mainstay-topic-streams", 1);
    }

    private boolean isRestricted(String namespace, String name) {
        return internal.contains(name)
                || namespaces.in(namespace).acls().current().isProtected(name);
    }

    @Override
    public boolean hasNamespace(String namespace) {
        return limits.exists(namespace);
    }

    private @Nullable TopicView open(String topic, int partition) {
        TopicView view = topicStore.topics().topic(topic);
        return view == null
                        || !view.hasPartition(partition)
                        || isRestricted(view.namespace(), view.name())
                ? null
                : view;
    }

    @Override
    public CompletableFuture<String> ensureTopic(String topic, int replicationFactor) {
        String namespace = QualifiedName.namespaceOf(topic);
        String name = QualifiedName.nameOf(topic);
        if (isRestricted(namespace, name)) {
            return CompletableFuture.completedFuture(RESTRICTED_MESSAGE.formatted(name));
        }
        TopicView view = topicStore.topics().topic(topic);
        return view == null
                ? namespaces
                        .in(namespace)
                        .store()
                        .change(new TopicChange.Create(name, 1, Map.of(), replicationFactor))
                        .thenApply(this::errorMessage)
                : CompletableFuture.completedFuture("");
    }

    private String errorMessage(Result<TopicView> outcome) {
        return switch (outcome) {
            case Result.Applied<TopicView> _ -> "";
            case Result.Rejected(var reason, String message) ->
                    reason == TopicError.EXISTS ? "" : message;
            case Result.Unknown(String message) -> message;
        };
    }

    @Override
    public int partitionCount(String topic) {
        TopicView view = topicStore.topics().topic(topic);
        return view == null ? 0 : view.partitions();
    }

    @Override
    public int maxBatchBytes(String topic) {
        TopicView view = topicStore.topics().topic(topic);
        return view == null ? 0 : (int) view.number(TopicSetting.MAX_MESSAGE_BYTES);
    }

    @Override
    public int partitionOf(byte[] key, int partitions) {
        return BuiltInPartitioner.partitionForKey(key, partitions);
    }

    @Override
    public void append(
            String topic, int partition, List<Entry> records, Consumer<PublishOutcome> done) {
        TopicView view = open(topic, partition);
        if (view == null) {
            done.accept(PublishOutcome.REJECTED);
            return;
        }
        topicStore.appendAccepted(
                view,
                partition,
                RecordBatchCodec.encode(records),
                outcome -> done.accept(outcome(outcome)));
    }

    @Override
    public void appendOnce(
            String topic,
            int partition,
            long producer,
            short epoch,
            List<Entry> records,
            Consumer<PublishOutcome> done) {
        TopicView view = open(topic, partition);
        if (view == null) {
            done.accept(PublishOutcome.REJECTED);
            return;
        }
        topicStore.appendAccepted(
                view,
                partition,
                RecordBatchCodec.encode(producer, epoch, records),
                result ->
                        done.accept(
                                result instanceof Result.Rejected<AppendedBatch> rejected
                                                && rejected.reason() == AppendError.PRODUCER_FENCED
                                        ? PublishOutcome.CONFIRMED
                                        : outcome(result)));
    }

    @Override
    public @Nullable TopicSpec spec(String topic) {
        TopicView view = open(topic, 0);
        if (view == null) {
            return null;
        }
        BatchPolicy policy = BatchPolicy.of(view);
        return new TopicSpec(
                view.number(), view.partitions(), policy.maxBatchBytes(), policy.requiresKeys());
    }

    @Override
    public int batchBytes(Entry record) {
        return RecordBatchCodec.batchBytes(record);
    }

    private static PublishOutcome outcome(Result<AppendedBatch> outcome) {
        return switch (outcome) {
            case Result.Applied(_) -> PublishOutcome.CONFIRMED;
            case Result.Unknown<AppendedBatch> _ -> PublishOutcome.FAILED;
            case Result.Rejected<AppendedBatch> rejected ->
                    switch (AppendError.of(rejected.reason())) {
                        case INVALID, INVALID_TIMESTAMP, TOO_LARGE, CORRUPT, NO_PARTITION ->
                                PublishOutcome.REJECTED;
                        case NOT_LEADER,
                                SEQUENCE_GAP,
                                NOT_FIRST_BATCH,
                                PRODUCER_FENCED,
                                UNKNOWN_PRODUCER,
                                NO_TRANSACTION,
                                OUTSIDE_TRANSACTION,
                                CONCURRENT_TRANSACTION,
                                TOO_MANY_PRODUCERS,
                                DISK_FULL,
                                BUSY ->
                                PublishOutcome.FAILED;
                    };
        };
    }

    @Override
    public CompletableFuture<Optional<List<Offsets>>> currentOffsets(
            String topic, List<Integer> partitions) {
        TopicView view = open(topic, 0);
        if (view == null) {
            return CompletableFuture.completedFuture(Optional.of(List.of()));
        }
        List<Long> ids =
                partitions.stream().filter(view::hasPartition).map(view::partitionId).toList();
        return topicStore
                .currentOffsets(ids)
                .thenApply(
                        found ->
                                found.values().stream().map(TopicStreamAdapter::offsetsOf).toList())
                .thenApply(found -> Optional.of(found).filter(_ -> found.size() == ids.size()));
    }

    private static Offsets offsetsOf(PartitionOffsets range) {
        return new Offsets(range.start(), range.end(), range.stableEnd(), range.bytes());
    }

    @Override
    public long topicId(String topic) {
        TopicView view = open(topic, 0);
        return view == null ? -1 : view.number();
    }

    @Override
    public int raftGroupOf(String topic, int partition) {
        TopicView view = topicStore.topics().topic(topic);
        return view != null && view.hasPartition(partition) ? view.raftGroups().get(partition) : -1;
    }

    @Override
    public @Nullable Offsets recentOffsets(String topic, int partition) {
        TopicView view = open(topic, partition);
        PartitionOffsets range = view == null ? null : topicStore.recentOffsets(view, partition);
        return range == null ? null : offsetsOf(range);
    }

    @Override
    public void read(
            String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done) {
        read(topic, partition, offset, maxBytes, 0, done);
    }

    @Override
    public void poll(
            String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done) {
        read(topic, partition, offset, maxBytes, POLL_WAIT_MS, done);
    }

    private void read(
            String topic,
            int partition,
            long offset,
            int maxBytes,
            long waitMs,
            Consumer<ReadResult> done) {
        TopicView view = open(topic, partition);
        if (view == null) {
            done.accept(
                    new ReadResult(
                            List.of(),
                            offset,
                            "topic '%s' was deleted or is no longer accessible"
                                    .formatted(QualifiedName.nameOf(topic))));
            return;
        }
        read(view, partition, offset, maxBytes, waitMs, done);
    }

    /// Like [#read], for the node's own use.
    public void readDespiteAcls(
            TopicView topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done) {
        read(topic, partition, offset, maxBytes, 0, done);
    }

    private void read(
            TopicView view,
            int partition,
            long offset,
            int maxBytes,
            long waitMs,
            Consumer<ReadResult> done) {
        Runnable unavailable =
                () -> {
                    if (waitMs > 0) {
                        backedOff.add(() -> done.accept(new ReadResult(List.of(), offset, "")));
                    } else {
                        done.accept(unreadable(offset, "the partition has no leader"));
                    }
                };
        topicStore.readOrForward(
                new TopicStore.ReadRequest(view, partition, offset, maxBytes, true),
                waitMs,
                outcome -> {
                    if (outcome instanceof ReadOutcome.OutOfRange(var range)
                            && offset < range.start()) {
                        read(view, partition, range.start(), maxBytes, waitMs, done);
                    } else {
                        workers.submit(
                                () -> decode(outcome, offset).ifPresentOrElse(done, unavailable));
                    }
                });
    }

    /// Completes the polls that found their partition unavailable. Call it periodically, from one thread.
    public void tick() {
        for (int left = backedOff.size(); left > 0; left--) {
            backedOff.remove().run();
        }
    }

    /// Returns nothing if the read must be repeated at another replica.
    private static Optional<ReadResult> decode(ReadOutcome outcome, long offset) {
        try {
            return Optional.ofNullable(piece(outcome, offset));

        } catch (RecordBatchCodec.OversizedRecordException e) {
            return Optional.of(unreadable(offset, String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            return Optional.of(unreadable(offset, e.toString()));
        }
    }

    private static ReadResult unreadable(long offset, String reason) {
        return new ReadResult(
                List.of(),
                offset,
                "records at offset %d cannot be read: %s".formatted(offset, reason));
    }

    private static @Nullable ReadResult piece(ReadOutcome outcome, long offset) {
        return switch (outcome) {
            case ReadOutcome.Found(PartitionOffsets range, var records, var aborted) -> {
                if (records.bytes() == 0) {
                    // Compaction removed all records up to there.
                    yield new ReadResult(List.of(), Math.max(offset, range.stableEnd()), "");
                }
                ByteBuffer batches;
                try {
                    batches = records.copy();
                } catch (UncheckedIOException deletedMeanwhile) {
                    yield null;
                }
                RecordBatchCodec.Decoded read = RecordBatchCodec.decode(offset, batches, aborted);
                yield new ReadResult(read.records(), read.next(), "");
            }
            case ReadOutcome.OutOfRange _ -> new ReadResult(List.of(), offset, "");
            case ReadOutcome.NoPartition _ ->
                    new ReadResult(List.of(), offset, "the topic was deleted");
            case ReadOutcome.NotLeader _, ReadOutcome.Unavailable _ -> null;
            case ReadOutcome.Corrupt(String message) -> unreadable(offset, message);
        };
    }

    @Override
    public CompletableFuture<Optional<Long>> findOffsetByTime(
            String topic, int partition, long timeMs) {
        TopicView view = open(topic, partition);
        return view == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : topicStore
                        .offsetForTime(view, partition, timeMs)
                        .thenApply(found -> found.map(TopicStore.TimedOffset::offset));
    }

    @Override
    public void close() {
        workers.close();
    }
}
