package io.mainstay.head.kafka;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/// An incremental fetch session: the partitions that a client reads over one connection, and their
/// offsets.
///
/// The client lists all partitions once, and afterwards only those that change. Responses list only
/// the partitions with something new. Thousands of mostly idle partitions therefore cost as much as
/// the few active ones. Each request carries the next epoch, starting at 1.
///
/// A session with id 0 lasts for one request. Confined to the event loop, except for
/// [#onPartitionChanged].
final class FetchSession implements AutoCloseable {

    /// The epoch of a request that opens a session.
    static final int INITIAL_EPOCH = 0;

    /// Interval at which all partitions are read, because watches do not report leader changes or
    /// topic deletion.
    private static final long FULL_SCAN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A cached partition with its request, its watch and its entries in the collections.
    private static final int PARTITION_BYTES = 640;

    private final int id;
    private final MemoryAccount memory;
    private long heapBytes;
    private final Map<Key, CachedPartition> partitions = new LinkedHashMap<>();

    /// Partitions that may have new data, longest waiting first.
    private final Set<CachedPartition> due = new LinkedHashSet<>();

    /// Partitions that have changed since they were last read.
    private final Queue<CachedPartition> changed = new ConcurrentLinkedQueue<>();

    /// Partitions that may have no watch, or a watch on a deleted topic.
    private final Set<CachedPartition> unwatched = new LinkedHashSet<>();

    private final AtomicReference<@Nullable Runnable> waiter = new AtomicReference<>();
    private int nextEpoch = 1;
    private long lastFullScanNanos;

    private record Key(Uuid topicId, String topic, int partition) {}

    /// A partition that the client reads.
    static final class CachedPartition {
        private final Key key;
        private FetchPartition request;

        /// The position last sent to the client, or `null` if none.
        private @Nullable PartitionOffsets lastSent;

        private final AtomicBoolean queued = new AtomicBoolean();
        private long watchedPartition;
        private @Nullable AutoCloseable watch;

        private CachedPartition(Key key, FetchPartition request) {
            this.key = key;
            this.request = request;
        }

        Uuid topicId() {
            return key.topicId;
        }

        String topic() {
            return key.topic;
        }

        FetchPartition request() {
            return request;
        }

        boolean hasChanged(PartitionOffsets position) {
            PartitionOffsets last = lastSent;
            return last == null
                    || last.end() != position.end()
                    || last.stableEnd() != position.stableEnd()
                    || last.start() != position.start();
        }

        private void unwatch() {
            AutoCloseable current = watch;
            watch = null;
            if (current != null) {
                try {
                    current.close();
                } catch (Exception e) {
                    throw new IllegalStateException("Cannot close a partition watch", e);
                }
            }
        }
    }

    /// @param id the session id, or 0 for a single request
    /// @param nowNanos monotonic time
    /// @param memory has the [#heapBytes] of the first request, unless the id is 0
    FetchSession(int id, long nowNanos, MemoryAccount memory) {
        this.memory = memory;
        this.id = id;
        this.lastFullScanNanos = nowNanos;
    }

    /// Returns the heap of a session with the request's partitions.
    static long heapBytes(FetchRequestData request) {
        return request.topics().stream()
                .mapToLong(topic -> topic.partitions().size() * partitionBytes(topic.topic()))
                .sum();
    }

    private static long partitionBytes(String topic) {
        return PARTITION_BYTES + HeapSize.of(topic);
    }

    /// Adapts the charge after [#update]. Returns false if added partitions have no memory.
    boolean tryCharge() {
        long added = id == 0 ? 0 : heapBytes - memory.heldBytes();
        if (added < 0) {
            memory.release(-added);
        }
        return added <= 0 || memory.tryAdd(added);
    }

    int id() {
        return id;
    }

    /// Advances the epoch. Returns `false` if `epoch` is not the expected one.
    boolean acceptEpoch(int epoch) {
        if (epoch != nextEpoch) {
            return false;
        }
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        return true;
    }

    void update(FetchRequestData data) {
        for (FetchTopic topic : data.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                Key key = new Key(topic.topicId(), topic.topic(), partition.partition());
                CachedPartition cached =
                        partitions.computeIfAbsent(
                                key,
                                its -> {
                                    heapBytes += partitionBytes(its.topic);
                                    return new CachedPartition(its, partition);
                                });
                cached.request = partition;
                due.add(cached);
                if (cached.watch == null) {
                    unwatched.add(cached);
                }
            }
        }
        data.forgottenTopicsData()
                .forEach(
                        topic ->
                                topic.partitions()
                                        .forEach(
                                                partition ->
                                                        remove(
                                                                new Key(
                                                                        topic.topicId(),
                                                                        topic.topic(),
                                                                        partition))));
    }

    private void remove(Key key) {
        CachedPartition removed = partitions.remove(key);
        if (removed != null) {
            heapBytes -= partitionBytes(key.topic);
            due.remove(removed);
            unwatched.remove(removed);
            removed.unwatch();
        }
    }

    Collection<CachedPartition> parts() {
        return partitions.values();
    }

    /// Returns the partitions that may have new data, in round-robin order.
    ///
    /// @param version the request's API version
    /// @param nowNanos monotonic time
    List<CachedPartition> duePartitions(
            TopicStore logs, TopicResolver topics, short version, long nowNanos) {
        if (nowNanos - lastFullScanNanos >= FULL_SCAN_INTERVAL_NANOS) {
            lastFullScanNanos = nowNanos;
            due.addAll(partitions.values());
            unwatched.addAll(partitions.values());
        }
        // Watch before reading, so that no change in between is missed.
        unwatched.forEach(cached -> watch(cached, logs, topics, version));
        unwatched.clear();
        for (CachedPartition cached = changed.poll(); cached != null; cached = changed.poll()) {
            cached.queued.set(false);
            if (partitions.get(cached.key) == cached) {
                due.add(cached);
            }
        }
        return List.copyOf(due);
    }

    private void watch(
            CachedPartition cached, TopicStore logs, TopicResolver topics, short version) {
        TopicView topic =
                topics.find(
                        version,
                        FetchOperation.FIRST_VERSION_WITH_IDS,
                        cached.topic(),
                        cached.topicId());
        long partition = topic == null ? -1 : topic.partitionId(cached.request.partition());
        if (cached.watch == null || cached.watchedPartition != partition) {
            cached.unwatch();
            cached.watchedPartition = partition;
            cached.watch = logs.watch(List.of(partition), () -> onPartitionChanged(cached));
        }
    }

    /// Marks a partition as having no new data. It is read again when it changes.
    void markCaughtUp(CachedPartition cached) {
        due.remove(cached);
    }

    /// Records that a partition is included in the response.
    ///
    /// @param position the position sent, or `null` for an error
    /// @param mayHaveMore whether the partition may have more data than was sent
    void onSent(CachedPartition cached, @Nullable PartitionOffsets position, boolean mayHaveMore) {
        cached.lastSent = position;
        if (mayHaveMore) {
            // Move it to the end, so that other partitions go first.
            due.remove(cached);
            due.add(cached);
        }
    }

    /// Calls `wake` once when a partition changes after [#duePartitions], or immediately if one
    /// already has. `wake` may run on any thread.
    void await(Runnable wake) {
        waiter.set(wake);
        if (!changed.isEmpty()) {
            wake();
        }
    }

    /// Queues a changed partition and wakes the waiting fetch. Thread-safe.
    private void onPartitionChanged(CachedPartition cached) {
        if (!cached.queued.getAndSet(true)) {
            changed.add(cached);
        }
        wake();
    }

    private void wake() {
        Runnable current = waiter.getAndSet(null);
        if (current != null) {
            current.run();
        }
    }

    void stopWaiting() {
        waiter.set(null);
    }

    @Override
    public void close() {
        memory.close();
        stopWaiting();
        partitions.values().forEach(CachedPartition::unwatch);
        partitions.clear();
        due.clear();
        unwatched.clear();
    }
}
