package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Gives stream queues that are backed by a Kafka-style topic access to its records. The topics
/// domain implements it, and starts after messaging. Thread-safe and non-blocking.
public interface TopicRecordAccess {

    /// Returns whether a namespace exists. The other methods take a topic's [QualifiedName].
    boolean hasNamespace(String namespace);

    /// Creates the topic with one partition unless it exists.
    ///
    /// @return an empty string once this node can read and write the topic; otherwise an error
    ///     message
    CompletableFuture<String> ensureTopic(String topic);

    /// Returns the number of partitions, or 0 if the topic does not exist.
    int partitionCount(String topic);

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

    /// Calls `done`, on any thread, once [#offsets] includes every record that was acknowledged
    /// before. Also calls it if this node has no replica, or there is no leader to ask.
    void catchUp(String topic, int partition, Runnable done);

    /// Returns the offsets of the partition's local replica, or `null` if this node has no replica.
    @Nullable Offsets offsets(String topic, int partition);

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
    /// @param done receives the record's offset, or the end offset if there is no such record
    void findOffsetByTime(String topic, int partition, long timeMs, Consumer<Long> done);

    /// Calls `listener` after each change of the partition, until the returned handle is closed.
    /// The listener must not block.
    AutoCloseable watch(String topic, int partition, Runnable listener);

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

    record Header(String name, byte @Nullable [] value) {}

    /// @param end the offset of the next record to be appended
    /// @param committedEnd the offset up to which records are committed
    record Offsets(long start, long end, long committedEnd, long bytes) {}

    /// @param nextOffset the offset for the next read; unchanged if there are no new records
    /// @param error empty, or the reason why the partition can no longer be read
    record ReadResult(List<Entry> records, long nextOffset, String error) {}
}
