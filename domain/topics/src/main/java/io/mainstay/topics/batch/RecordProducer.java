package io.mainstay.topics.batch;

import io.mainstay.common.Result;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.NewRecord;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Executes one [TopicStore#produce]. A partition has one batch in flight, so that a failure leaves
/// no gap in its records.
public final class RecordProducer {
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final TopicStore store;
    private final TopicView topic;
    private final List<NewRecord> records;
    private final Executor workers;

    /// Each element is written once, by the appends of its partition.
    private final NewRecord.Produced[] results;

    public RecordProducer(
            TopicStore store, TopicView topic, List<NewRecord> records, Executor workers) {
        this.store = store;
        this.topic = topic;
        this.records = records;
        this.workers = workers;
        this.results = new NewRecord.Produced[records.size()];
    }

    public CompletableFuture<List<NewRecord.Produced>> start() {
        Map<Integer, List<Integer>> byPartition = new TreeMap<>();
        for (int i = 0; i < records.size(); i++) {
            byPartition.computeIfAbsent(partitionOf(records.get(i)), _ -> new ArrayList<>()).add(i);
        }
        return CompletableFuture.allOf(
                        byPartition.entrySet().stream()
                                .map(each -> append(each.getKey(), each.getValue()))
                                .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> List.of(results));
    }

    /// The records without a key share an arbitrary partition, as with Kafka's sticky partitioner.
    private int partitionOf(NewRecord record) {
        if (record.partition() >= 0) {
            return record.partition();
        }
        byte[] key = record.key();
        return BuiltInPartitioner.partitionForKey(
                key == null
                        ? ByteBuffer.allocate(Long.BYTES)
                                .putLong(records.getFirst().timeMs())
                                .array()
                        : key,
                topic.partitions());
    }

    /// @param pending indexes into `records`
    private CompletableFuture<Boolean> append(int partition, List<Integer> pending) {
        if (pending.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        SimpleRecord[] batch = nextBatch(pending);
        CompletableFuture<Result<AppendedBatch>> appended = new CompletableFuture<>();
        store.appendOrForward(
                topic,
                partition,
                MemoryRecords.withRecords(Compression.NONE, batch).buffer(),
                appended::complete);
        return appended.thenComposeAsync(
                outcome -> append(partition, onOutcome(partition, pending, batch.length, outcome)),
                workers);
    }

    /// Records the results, and returns the indexes that are still to be appended.
    private List<Integer> onOutcome(
            int partition, List<Integer> pending, int sent, Result<AppendedBatch> outcome) {
        if (outcome instanceof Result.Applied(AppendedBatch.Stored(long base, long start))) {
            for (int i = 0; i < sent; i++) {
                results[pending.get(i)] =
                        new NewRecord.Produced(
                                partition,
                                new Result.Applied<>(new AppendedBatch.Stored(base + i, start)));
            }
            return pending.subList(sent, pending.size());
        }
        Result<AppendedBatch> notSent =
                new Result.Rejected<>(
                        AppendError.SEQUENCE_GAP,
                        "An earlier record for the same partition failed");
        for (int i = 0; i < pending.size(); i++) {
            results[pending.get(i)] =
                    new NewRecord.Produced(partition, i < sent ? outcome : notSent);
        }
        return List.of();
    }

    private SimpleRecord[] nextBatch(List<Integer> pending) {
        long room = Math.min(MAX_BATCH_BYTES, BatchPolicy.of(topic).maxBatchBytes());
        List<SimpleRecord> batch = new ArrayList<>();
        for (int index : pending) {
            NewRecord record = records.get(index);
            SimpleRecord next =
                    new SimpleRecord(
                            record.timeMs(),
                            record.key(),
                            record.value(),
                            record.headers().stream()
                                    .map(header -> new RecordHeader(header.name(), header.value()))
                                    .toArray(RecordHeader[]::new));
            // Counts a batch header for each record, which exceeds its offset and time deltas.
            room -= DefaultRecordBatch.sizeInBytes(List.of(next));
            if (room < 0 && !batch.isEmpty()) {
                break;
            }
            batch.add(next);
        }
        return batch.toArray(SimpleRecord[]::new);
    }
}
