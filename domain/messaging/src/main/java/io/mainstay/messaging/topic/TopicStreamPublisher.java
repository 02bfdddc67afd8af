package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;

import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// Publishes one connection's messages to topics. The messages of one event-loop iteration are sent
/// as one batch per partition. Confined to the event loop.
final class TopicStreamPublisher {

    /// A batch that reaches this size is sent before the iteration ends.
    private static final int BATCH_BYTES = 512 << 10;

    /// The maximum size of a record apart from its key, value and headers.
    private static final int OVERHEAD_BYTES = 64;

    private final Supplier<@Nullable TopicRecordAccess> topics;
    private final Executor executor;
    private final Map<PartitionKey, Batch> openBatches = new LinkedHashMap<>();

    /// The messages that wait for their topic to be created, by topic.
    private final Map<String, List<PendingRecord>> awaitingTopic = new LinkedHashMap<>();

    /// The number of messages without an outcome, by stream id.
    private final Long2LongCounterMap pendingCounts = new Long2LongCounterMap(0);

    private final Long2ObjectHashMap<Runnable> idleCallbacks = new Long2ObjectHashMap<>();

    private long pendingBytes;
    private int roundRobin;
    private boolean closed;

    private record PartitionKey(String topic, int partition) {}

    private record PendingRecord(
            TopicBackedStream stream,
            Entry record,
            PublishListener listener,
            long sequence,
            int bytes) {}

    private static final class Batch {
        final List<PendingRecord> messages = new ArrayList<>();
        int bytes;
    }

    TopicStreamPublisher(Supplier<@Nullable TopicRecordAccess> topics, Executor executor) {
        this.topics = topics;
        this.executor = executor;
    }

    long pendingBytes() {
        return pendingBytes;
    }

    /// Runs the callback once all messages for the stream have an outcome. One call per stream at a time.
    void whenIdle(long stream, Runnable callback) {
        if (pendingCounts.containsKey(stream)) {
            idleCallbacks.put(stream, callback);
            flush();
        } else {
            callback.run();
        }
    }

    void publish(
            TopicBackedStream stream,
            OutgoingMessage message,
            long nowMs,
            PublishListener listener,
            long sequence) {
        Entry record = TopicRecordMapper.toRecord(message, nowMs);
        int bytes = estimateBytes(record);
        pendingBytes += bytes;
        pendingCounts.incrementAndGet(stream.stream().id());
        PendingRecord pending = new PendingRecord(stream, record, listener, sequence, bytes);
        TopicRecordAccess access = topics.get();
        if (access == null) {
            runOnEventLoop(() -> complete(pending, PublishOutcome.FAILED));
        } else if (awaitingTopic.containsKey(stream.topic())) {
            awaitingTopic.get(stream.topic()).add(pending);
        } else if (access.partitionCount(stream.topic()) == 0) {
            List<PendingRecord> first = new ArrayList<>(List.of(pending));
            awaitingTopic.put(stream.topic(), first);
            stream.ensureTopic(access)
                    .thenAccept(
                            error -> runOnEventLoop(() -> onTopicOpened(access, stream.topic())));
        } else {
            add(access, pending);
        }
    }

    private static int estimateBytes(Entry record) {
        byte[] key = record.key();
        byte[] value = record.value();
        long bytes =
                OVERHEAD_BYTES
                        + (long) (key == null ? 0 : key.length)
                        + (value == null ? 0 : value.length);
        for (TopicRecordAccess.Header header : record.headers()) {
            byte[] headerValue = header.value();
            bytes += header.name().length() + (headerValue == null ? 0 : headerValue.length);
        }
        return (int) Math.min(Integer.MAX_VALUE, bytes);
    }

    private void onTopicOpened(TopicRecordAccess access, String topic) {
        List<PendingRecord> messages = awaitingTopic.remove(topic);
        if (messages != null) {
            messages.forEach(pending -> add(access, pending));
            flush();
        }
    }

    private void add(TopicRecordAccess access, PendingRecord pending) {
        int partitions = access.partitionCount(pending.stream.topic());
        if (partitions == 0 || pending.stream.partition() >= partitions) {
            runOnEventLoop(() -> complete(pending, PublishOutcome.REJECTED));
            return;
        }
        int partition = pending.stream.partitionOf(access, pending.record, partitions, roundRobin);
        PartitionKey partitionKey = new PartitionKey(pending.stream.topic(), partition);
        Batch batch = openBatches.computeIfAbsent(partitionKey, absent -> new Batch());
        // Sizes are estimates, and later batches would overtake the retries of a rejected one.
        int maxBytes = Math.min(BATCH_BYTES, access.maxBatchBytes(partitionKey.topic) / 2);
        if (batch.bytes > 0 && batch.bytes + pending.bytes > maxBytes) {
            send(access, partitionKey, batch.messages);
            batch = new Batch();
            openBatches.put(partitionKey, batch);
        }
        batch.messages.add(pending);
        batch.bytes += pending.bytes;
    }

    void flush() {
        TopicRecordAccess access = topics.get();
        if (openBatches.isEmpty() || access == null) {
            return;
        }
        Map<PartitionKey, Batch> sent = new LinkedHashMap<>(openBatches);
        openBatches.clear();
        roundRobin++;
        sent.forEach((partitionKey, batch) -> send(access, partitionKey, batch.messages));
    }

    private void send(
            TopicRecordAccess access, PartitionKey partitionKey, List<PendingRecord> messages) {
        access.append(
                partitionKey.topic,
                partitionKey.partition,
                messages.stream().map(PendingRecord::record).toList(),
                outcome ->
                        runOnEventLoop(
                                () -> onBatchOutcome(access, partitionKey, messages, outcome)));
    }

    /// One invalid record causes its whole batch to be rejected, so the records are then retried
    /// individually.
    private void onBatchOutcome(
            TopicRecordAccess access,
            PartitionKey partitionKey,
            List<PendingRecord> messages,
            PublishOutcome outcome) {
        if (outcome == PublishOutcome.REJECTED && messages.size() > 1) {
            messages.forEach(pending -> send(access, partitionKey, List.of(pending)));
        } else {
            messages.forEach(pending -> complete(pending, outcome));
        }
    }

    private void complete(PendingRecord pending, PublishOutcome outcome) {
        pendingBytes -= pending.bytes;
        long stream = pending.stream.stream().id();
        if (pendingCounts.decrementAndGet(stream) == 0
                && idleCallbacks.remove(stream) instanceof Runnable callback) {
            runOnEventLoop(callback);
        }
        if (closed) {
            return;
        }
        pending.listener.onPublishOutcome(pending.sequence, outcome);
    }

    /// Sends the buffered messages. Their listeners are no longer notified.
    void close() {
        flush();
        closed = true;
    }

    private void runOnEventLoop(Runnable event) {
        try {
            executor.execute(event);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down, and its connections are closed.
        }
    }
}
