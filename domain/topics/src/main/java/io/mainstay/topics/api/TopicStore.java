package io.mainstay.topics.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.memory.HeapLimit;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Manages topics and appends and reads their records, for protocol heads and other domains.
/// Thread-safe; nothing blocks.
public interface TopicStore {

    /// The maximum bytes of normal-sized requests that a caller may have in flight in [#append].
    long MAX_APPEND_BYTES_IN_FLIGHT = HeapLimit.TOPIC_APPENDS.value();

    /// The capacity of each queue behind [#append]; a full queue rejects. It is twice
    /// [#MAX_APPEND_BYTES_IN_FLIGHT], plus the eighth of the heap that large requests may bring in
    /// small batches.
    long MAX_QUEUED_BYTES = 2 * MAX_APPEND_BYTES_IN_FLIGHT + HeapLimit.LARGE_BATCHES.value();

    TopicsView topics();

    /// Returns this node's id. Ids start at 1.
    int nodeId();

    /// Returns a partition's leader as known to this node; `null` if it has no reachable one.
    @Nullable Leadership leadership(TopicView topic, int partition);

    /// Returns the replica assignment and in-sync replicas of partitions.
    ReplicationStatus replication();

    /// Returns the client endpoints of the other reachable nodes, as `host:port` by node id.
    ///
    /// @param head the id of the listener, for example `kafka`
    SortedMap<Integer, String> remoteEndpoints(String head);

    /// Returns the defaults that a caller applies to the changes of Kafka topics. RocketMQ topics and
    /// streams do not get them.
    TopicDefaults defaults();

    /// Creates, alters or deletes a topic. Completes when this node has applied the change.
    CompletableFuture<Result<TopicView>> change(TopicChange change);

    /// Creates or grows a topic on the given nodes.
    ///
    /// @param assignment the data nodes of each new partition, with the preferred leader first; empty
    ///     to let the cluster choose
    CompletableFuture<Result<TopicView>> change(TopicChange change, List<List<Integer>> assignment);

    /// Starts moving a raft group, with everything in it, to these nodes and keeps it there.
    ///
    /// @param partitions the partitions that request it, by topic name; all in that raft group
    /// @param nodes as many as the group has replicas, with the preferred leader first
    CompletableFuture<Result<TopicView>> reassign(
            int raftGroup, Map<String, List<Integer>> partitions, List<Integer> nodes);

    /// Transfers the leadership of a partition's raft group to its preferred leader.
    ///
    /// @return whether that node leads it now
    CompletableFuture<Boolean> electPreferredLeader(TopicView topic, int partition);

    /// Returns the outcome that a change would have, without applying it.
    CompletableFuture<Result<TopicView>> dryRun(TopicChange change);

    /// Returns a partition's offsets; `null` if it does not exist or this node is not its leader.
    @Nullable PartitionOffsets leaderOffsets(TopicView topic, int partition);

    /// Returns the offsets of this node's replica, however far it lags; `null` if it has none.
    @Nullable PartitionOffsets localOffsets(TopicView topic, int partition);

    /// Returns a partition's offsets for stats, at any node. They may be a few seconds old, and are
    /// the last known ones while the partition is unavailable; `null` if none are known yet.
    @Nullable PartitionOffsets recentOffsets(TopicView topic, int partition);

    /// Fetches offsets that include every record acknowledged before this call, at any node. The
    /// result lacks the partitions that do not exist or are unavailable, and has no leader epochs. It waits briefly for the partitions of a new topic.
    ///
    /// @param partitions [ids][TopicView#partitionId], which are also the keys of the result
    CompletableFuture<Map<Long, PartitionOffsets>> currentOffsets(Collection<Long> partitions);

    /// Completes once [#topics] has every change that any node acknowledged before this call.
    ///
    /// @return false if that cannot be confirmed now
    CompletableFuture<Boolean> awaitCurrentTopics();

    /// Validates and appends one record batch in Kafka's producer format. One caller's batches for
    /// a partition get their offsets in call order.
    ///
    /// @param batch copied before this returns
    /// @param transaction `null` if the request has no transactional id
    /// @param minInSync whether the topic's `min.insync.replicas` applies, as with `acks=all`
    /// @param done called once, on this or another thread
    void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            boolean minInSync,
            Consumer<Result<AppendedBatch>> done);

    /// Like [#append] with `minInSync`, but at any node. Not for the batches of Kafka's producers.
    void appendOrForward(
            TopicView topic, int partition, ByteBuffer batch, Consumer<Result<AppendedBatch>> done);

    /// Like [#appendOrForward], for messages that were accepted earlier and only move, such as dead
    /// letters. The namespace's disk quota does not stop them.
    void appendAccepted(
            TopicView topic, int partition, ByteBuffer batch, Consumer<Result<AppendedBatch>> done);

    /// Reads records by offset, on the leader.
    ///
    /// @param done called once; on the calling thread if the requested records are in memory
    void read(ReadRequest read, Consumer<ReadOutcome> done);

    /// Like [#read], but at any node, and possibly from a follower. [ReadOutcome.NotLeader] means
    /// that the partition is unavailable now.
    ///
    /// @param maxWaitMs how long to wait for a record at the offset; capped at 5 s
    void readOrForward(ReadRequest read, long maxWaitMs, Consumer<ReadOutcome> done);

    /// Finds the first record with that timestamp or a later one, at any node. Fails if the partition
    /// is unavailable, if records cannot be read, or after 30 s.
    ///
    /// @param timeMs Unix time in milliseconds
    CompletableFuture<Optional<TimedOffset>> offsetForTime(
            TopicView topic, int partition, long timeMs);

    /// Like [#offsetForTime], but finds the first record with the highest timestamp, on the
    /// leader.
    CompletableFuture<Optional<TimedOffset>> offsetOfMaxTimestamp(TopicView topic, int partition);

    /// Returns the boundaries between the storage tiers of a partition that this node leads.
    CompletableFuture<TierOffsets> tierOffsets(TopicView topic, int partition);

    /// @param localStart the first offset that is not evicted
    /// @param uploadedEnd the first offset that is not in the object store; -1 if none is there
    record TierOffsets(long localStart, long uploadedEnd) {}

    /// Returns the max timestamp of the batch that was just appended at an offset; -1 if it was
    /// already deleted.
    long batchTimestamp(TopicView topic, int partition, long offset);

    /// Browses a partition's records, for the admin API.
    CompletableFuture<RecordSearch.Result> search(RecordSearch search);

    /// Reads a page of records, at any node. Fails if a selected partition cannot be read.
    CompletableFuture<TopicScan.Result> scan(TopicScan scan);

    /// Partitions, batches and appends records, at any node. Returns a result for each, in order.
    /// After a failure, the later records of the same partition are rejected.
    CompletableFuture<List<NewRecord.Produced>> produce(TopicView topic, List<NewRecord> records);

    /// Deletes the records before an offset.
    ///
    /// @param before -1 deletes all records
    void truncate(
            TopicView topic, int partition, long before, Consumer<Result<AppendedBatch>> done);

    /// Finds the end offset of a leader epoch, like Kafka's `OffsetForLeaderEpoch`. The current
    /// epoch ends at the log end offset, whether or not it has records. Returns `null` in the same
    /// cases as [#leaderOffsets].
    @Nullable EpochEnd endOfEpoch(TopicView topic, int partition, int epoch);

    /// Returns the leader epoch of the record at an offset, or the current epoch at and after the
    /// log end offset; -1 if this node is not the leader.
    int epochAt(TopicView topic, int partition, long offset);

    /// Calls `onChange` whenever one of the partitions changes, until the returned handle is
    /// closed. The callback must not block.
    AutoCloseable watch(Collection<Long> partitions, Runnable onChange);

    /// @param node the leader's id
    /// @param epoch increases with each new leader
    record Leadership(int node, int epoch) {}

    /// @param committedOnly whether to stop at the last stable offset (`read_committed`)
    /// @param maxBytes a soft limit: the first batch is returned whatever its size
    /// @param forClient whether the records go to a Kafka client. They may then be read lazily,
    ///     when their [pieces][StoredRecords#pieces] are copied, and end with a partial batch if
    ///     that read fails
    /// @param localOnly whether evicted records are [ReadOutcome.Unavailable], without a request to the object store.
    ///     Such a read is never forwarded
    record ReadRequest(
            TopicView topic,
            int partition,
            long offset,
            int maxBytes,
            boolean committedOnly,
            boolean forClient,
            boolean localOnly) {

        public ReadRequest(
                TopicView topic, int partition, long offset, int maxBytes, boolean committedOnly) {
            this(topic, partition, offset, maxBytes, committedOnly, false, false);
        }
    }

    /// A record that was found by its timestamp.
    @Encoded
    record TimedOffset(long offset, long timestampMs, int leaderEpoch) {}

    /// @param epoch -1 if there is no such epoch
    record EpochEnd(int epoch, long endOffset) {}
}
