package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Topics, as streams that show them need them. The log offers it, which starts after messaging. Thread-safe; nothing blocks.
public interface TopicRecordAccess {

    /// Makes sure that there is a topic; one that is new has one partition.
    ///
    /// @return empty when this node may read and write it, otherwise why not
    CompletableFuture<String> ensureTopic(String topic);

    /// How many there are; 0: there is no such topic.
    int partitionCount(String topic);

    /// Where a record with that key belongs: the same as with Kafka's producers.
    ///
    /// @param partitions at least one
    int partitionOf(byte[] key, int partitions);

    /// Writes records together, whoever leads the partition. Those of one caller are stored in the order of its calls.
    ///
    /// @param done told once, on any thread: [QueueSession.PublishOutcome#REJECTED] if one of them can never be stored
    void append(
            String topic,
            int partition,
            List<Entry> records,
            Consumer<QueueSession.PublishOutcome> done);

    /// Which offsets a partition has on this node; `null`: it has none of it.
    @Nullable Offsets offsets(String topic, int partition);

    /// Reads committed records.
    ///
    /// @param offset where to begin; older records than the oldest are passed over
    /// @param maxBytes about; one record comes in any case
    /// @param done told once, on any thread
    void read(String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done);

    /// Finds the first record of that time or later.
    ///
    /// @param timeMs Unix time
    /// @param done told its offset, or that of the next record to come
    void findOffsetByTime(String topic, int partition, long timeMs, Consumer<Long> done);

    /// Calls `listener` each time when the partition has changed, until the answer is closed. Not
    /// for what blocks.
    AutoCloseable watch(String topic, int partition, Runnable listener);

    /// A record.
    ///
    /// @param offset of no meaning for one that is to be written
    /// @param timeMs Unix time
    record Entry(
            long offset,
            long timeMs,
            byte @Nullable [] key,
            byte @Nullable [] value,
            List<Header> headers) {}

    record Header(String name, byte @Nullable [] value) {}

    /// @param end the offset that the next record gets
    /// @param committedEnd up to where records are committed
    record Offsets(long start, long end, long committedEnd, long bytes) {}

    /// @param nextOffset where to read on; as it was if there is nothing new
    /// @param error empty, or why nothing can be read any more
    record ReadResult(List<Entry> records, long nextOffset, String error) {}
}
