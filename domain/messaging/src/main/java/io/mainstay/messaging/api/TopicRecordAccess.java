package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Gives stream queues that are backed by a Kafka-style topic access to its records. The topics
/// domain implements it, and starts after messaging. Thread-safe and non-blocking.
public interface TopicRecordAccess {

    /// Returns whether a namespace exists. The other methods take a topic's [QualifiedName].
    boolean hasNamespace(String namespace);

    /// Creates the topic with one partition unless it exists.
    ///
    /// @param replicationFactor 0 for the default
    /// @return an empty string once this node can read and write the topic; otherwise an error
    ///     message
    CompletableFuture<String> ensureTopic(String topic, int replicationFactor);

    /// Returns the topic's id, which a recreated topic does not share; -1 if it does not exist or
    /// streams may not use it.
    long topicId(String topic);

    /// Returns the number of partitions, or 0 if the topic does not exist.
    int partitionCount(String topic);

    /// Returns the topic's `max.message.bytes`, which limits one [#append]; 0 if it does not exist.
    int maxBatchBytes(String topic);

    /// Returns the partition for a record key, the same one that Kafka's producers choose.
    ///
    /// @param partitions at least one
    int partitionOf(byte[] key, int partitions);

    /// Appends records as one batch, whichever node leads the partition. One caller's records are
    /// stored in call order.
    ///
    /// @param done called once, on any thread; receives [QueueSession.PublishOutcome#REJECTED] if
    ///     one of the records can never be stored
    void append(
            String topic,
            int partition,
            List<Entry> records,
            Consumer<QueueSession.PublishOutcome> done);

    /// Like [#append], but confirms the records without storing them if the partition already has a batch of this producer with this epoch or a later one.
    ///
    /// @param producer at least 2^62, which no Kafka client gets
    void appendOnce(
            String topic,
            int partition,
            long producer,
            short epoch,
            List<Entry> records,
            Consumer<QueueSession.PublishOutcome> done);

    /// Returns `null` if the topic does not exist or streams may not use it.
    @Nullable TopicSpec spec(String topic);

    /// Returns the size of a batch with only this record.
    int batchBytes(Entry record);

    /// Fetches offsets that include every record acknowledged before this call. Omits the
    /// partitions that do not exist or that streams may not use.
    ///
    /// @return empty if a partition is unavailable
    CompletableFuture<Optional<List<Offsets>>> currentOffsets(
            String topic, List<Integer> partitions);

    /// Returns offsets that may be a few seconds old, or `null` if none are known.
    @Nullable Offsets recentOffsets(String topic, int partition);

    /// Returns the raft group that stores a partition, or -1 if there is no such partition.
    int raftGroupOf(String topic, int partition);

    /// Reads committed records.
    ///
    /// @param offset the first offset to read; an offset before the oldest record is advanced to
    ///     that record
    /// @param maxBytes an approximate limit; one record is returned even if it is larger
    /// @param done called once, on any thread
    void read(String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done);

    /// Finds the first record with a timestamp at or after `timeMs`.
    ///
    /// @param timeMs Unix time
    /// @return the record's offset, if there is one; fails if the partition cannot be searched
    CompletableFuture<Optional<Long>> findOffsetByTime(String topic, int partition, long timeMs);

    /// Like [#read], but waits a few seconds for a record. An unavailable partition is no error: the
    /// result is empty, and the caller polls again.
    void poll(String topic, int partition, long offset, int maxBytes, Consumer<ReadResult> done);

    /// A topic record.
    ///
    /// @param offset ignored when appending
    /// @param timeMs Unix time
    record Entry(
            long offset,
            long timeMs,
            byte @Nullable [] key,
            byte @Nullable [] value,
            List<Header> headers) {

        /// The heap that a record, and each of its headers, needs beyond its bytes.
        public static final int OVERHEAD_BYTES = 96;

        /// Estimates the heap that the record uses.
        public long heapBytes() {
            long bytes = (long) OVERHEAD_BYTES + length(key) + length(value);
            for (Header header : headers) {
                bytes += (long) OVERHEAD_BYTES + header.name().length() + length(header.value());
            }
            return bytes;
        }

        private static int length(byte @Nullable [] field) {
            return field == null ? 0 : field.length;
        }
    }

    /// The properties of a topic that decide which records it accepts, and in which partition.
    ///
    /// @param id higher for a recreated topic
    record TopicSpec(long id, int partitions, int maxBatchBytes, boolean requiresKeys) {}

    record Header(String name, byte @Nullable [] value) {}

    /// @param end the offset of the next record to be appended
    /// @param committedEnd the offset up to which records are committed
    record Offsets(long start, long end, long committedEnd, long bytes) {}

    /// @param nextOffset the offset for the next read; unchanged if there are no new records
    /// @param error empty, or the reason why the partition can no longer be read
    record ReadResult(List<Entry> records, long nextOffset, String error) {}
}
