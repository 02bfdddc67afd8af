package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Topics and their records, for heads and other domains. Thread-safe; nothing blocks.
public interface TopicStore {

    /// Bytes of ordinary requests that a caller may have in [#append] at a time.
    long MAX_APPEND_BYTES_IN_FLIGHT = Math.max(8 << 20, Runtime.getRuntime().maxMemory() / 32);

    /// What each queue behind [#append] takes before it rejects: twice [#MAX_APPEND_BYTES_IN_FLIGHT],
    /// and the eighth of the heap that large requests may bring in small batches.
    long MAX_QUEUED_BYTES = 2 * MAX_APPEND_BYTES_IN_FLIGHT + Runtime.getRuntime().maxMemory() / 8;

    TopicsView topics();

    /// The number of this node among those of its cluster, from 1 on.
    int nodeId();

    /// Who leads a partition and has it, as far as this node knows; `null` if nobody leads it or this node has no copy.
    @Nullable Leadership leadership(TopicView topic, int partition);

    /// Replicas of partitions, and which of them are in sync.
    ReplicationStatus replication();

    /// Where clients of a head find the other nodes that can be reached, `host:port` by the node's number.
    ///
    /// @param head id of its port, as `kafka`
    SortedMap<Integer, String> remoteEndpoints(String head);

    /// Completes when this node has the topic as it is then.
    CompletableFuture<TopicChangeOutcome> change(TopicChange change);

    /// Says what would become of a change. Nothing happens.
    CompletableFuture<TopicChangeOutcome> dryRun(TopicChange change);

    /// Which offsets a partition has; `null` if it is not there or not led here.
    @Nullable PartitionOffsets leaderOffsets(TopicView topic, int partition);

    /// As [#leaderOffsets], where another node leads, too: as far as this node's copy goes, which
    /// may be a moment behind.
    @Nullable PartitionOffsets localOffsets(TopicView topic, int partition);

    /// Appends one batch of records, as Kafka's producers make it, if it is valid for the topic. Batches of one caller to a partition get their offsets in the order of calls.
    ///
    /// @param batch copied before this returns
    /// @param transaction `null` if the request names no transactional id
    /// @param minInSync whether the topic's `min.insync.replicas` applies, as with `acks=all`
    /// @param done called once, on this or another thread
    void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            boolean minInSync,
            Consumer<AppendOutcome> done);

    /// As [#append] with `minInSync`, whoever leads the partition, if this node has a copy of it. For batches whose producer numbers nothing.
    void appendOrForward(
            TopicView topic, int partition, ByteBuffer batch, Consumer<AppendOutcome> done);

    /// Finds records by offset.
    ///
    /// @param done called once, on this thread if what is asked for is in memory
    void read(ReadRequest read, Consumer<ReadOutcome> done);

    /// As [#read] in this node's copy, as [#localOffsets].
    void readLocal(ReadRequest read, Consumer<ReadOutcome> done);

    /// Finds the first record with that timestamp or a later one, in this node's replica, as
    /// [#localOffsets]. Fails if records cannot be read, or after 30 s.
    ///
    /// @param timeMs Unix time in milliseconds
    CompletableFuture<Optional<TimedOffset>> offsetForTime(
            TopicView topic, int partition, long timeMs);

    /// As [#offsetForTime], for the first record with the highest timestamp.
    CompletableFuture<Optional<TimedOffset>> offsetOfMaxTimestamp(TopicView topic, int partition);

    /// The highest timestamp of the batch at an offset that was just appended; -1 if it is gone.
    long batchTimestamp(TopicView topic, int partition, long offset);

    /// Looks into a partition, for people.
    CompletableFuture<RecordSearch.Result> search(RecordSearch search);

    /// Records before an offset go.
    ///
    /// @param before -1: all there are
    void truncate(TopicView topic, int partition, long before, Consumer<AppendOutcome> done);

    /// Finds where a leader epoch ended, as Kafka's `OffsetForLeaderEpoch` does. The current epoch
    /// ends at the end of the partition, whether or not it has records. `null` as [#leaderOffsets].
    @Nullable EpochEnd endOfEpoch(TopicView topic, int partition, int epoch);

    /// The leader epoch of the record at an offset, or the current one from the end of the
    /// partition on; -1 if the partition is not led here.
    int epochAt(TopicView topic, int partition, long offset);

    /// Calls `onChange` each time when one of these partitions has changed, until the answer is
    /// closed. Not for what blocks.
    AutoCloseable watch(Collection<Long> partitions, Runnable onChange);

    /// @param node that leads
    /// @param epoch grows with each leader
    /// @param replicas nodes that have the partition
    record Leadership(int node, int epoch, List<Integer> replicas) {}

    /// @param committedOnly nothing from where a transaction is open on
    /// @param maxBytes the first batch is given whatever its size
    /// @param forClient records go to one of Kafka's clients: they may be read when their [pieces][StoredRecords#pieces] are copied, and end with a part of a batch if that fails
    record ReadRequest(
            TopicView topic,
            int partition,
            long offset,
            int maxBytes,
            boolean committedOnly,
            boolean forClient) {

        public ReadRequest(
                TopicView topic, int partition, long offset, int maxBytes, boolean committedOnly) {
            this(topic, partition, offset, maxBytes, committedOnly, false);
        }
    }

    /// A record that was found by its timestamp.
    record TimedOffset(long offset, long timestampMs, int leaderEpoch) {}

    /// @param epoch -1: there is none
    record EpochEnd(int epoch, long endOffset) {}
}
