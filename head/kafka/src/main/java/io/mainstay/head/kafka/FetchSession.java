package io.mainstay.head.kafka;

import io.mainstay.log.api.PartitionOffsets;
import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.TopicView;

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

/// Which partitions a client reads over one connection, and from where. It names them once, and
/// then those that change; it is told of those that have something new. So thousands of partitions
/// of which few get records cost as much as those few. Each request has the next number, from 1 on.
///
/// Without an id it lives for one request. Event loop only, but for [#queued].
final class FetchSession implements AutoCloseable {

    /// The number of a request that opens one.
    static final int INITIAL_EPOCH = 0;

    /// What no change of a partition tells: who leads it, and whether its topic is still there. So often all of them are read.
    private static final long FULL_SCAN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int id;
    private final Map<Key, CachedPartition> partitions = new LinkedHashMap<>();

    /// Those that may have something new, the one that waited longest first.
    private final Set<CachedPartition> due = new LinkedHashSet<>();

    /// Those that changed since they were read last.
    private final Queue<CachedPartition> changed = new ConcurrentLinkedQueue<>();

    /// Those that may have no watch, or one of a topic that is gone.
    private final Set<CachedPartition> unwatched = new LinkedHashSet<>();

    private final AtomicReference<@Nullable Runnable> waiter = new AtomicReference<>();
    private int nextEpoch = 1;
    private long lastFullScanNanos;

    private record Key(Uuid topicId, String topic, int partition) {}

    /// A partition that the client reads.
    static final class CachedPartition {
        private final Key key;
        private FetchPartition request;

        /// What its client was told last, `null`: nothing.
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

    /// @param id 0: for one request
    /// @param nowNanos monotonic
    FetchSession(int id, long nowNanos) {
        this.id = id;
        this.lastFullScanNanos = nowNanos;
    }

    int id() {
        return id;
    }

    /// @return false if it is not the next one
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
                CachedPartition cached = partitions.computeIfAbsent(key, its -> new CachedPartition(its, partition));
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
            due.remove(removed);
            unwatched.remove(removed);
            removed.unwatch();
        }
    }

    Collection<CachedPartition> parts() {
        return partitions.values();
    }

    /// Those that may have something new, in turn.
    ///
    /// @param version of the request
    /// @param nowNanos monotonic
    List<CachedPartition> duePartitions(TopicStore logs, TopicResolver topics, short version, long nowNanos) {
        if (nowNanos - lastFullScanNanos >= FULL_SCAN_INTERVAL_NANOS) {
            lastFullScanNanos = nowNanos;
            due.addAll(partitions.values());
            unwatched.addAll(partitions.values());
        }
        // Before they are read: what comes meanwhile is noticed.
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

    private void watch(CachedPartition cached, TopicStore logs, TopicResolver topics, short version) {
        TopicView topic = topics.find(version, FetchOperation.FIRST_VERSION_WITH_IDS, cached.topic(), cached.topicId());
        long partition = topic == null ? -1 : topic.partitionId(cached.request.partition());
        if (cached.watch == null || cached.watchedPartition != partition) {
            cached.unwatch();
            cached.watchedPartition = partition;
            cached.watch = logs.watch(List.of(partition), () -> onPartitionChanged(cached));
        }
    }

    /// There is nothing new in it: it is read again when it changes.
    void markCaughtUp(CachedPartition cached) {
        due.remove(cached);
    }

    /// The client hears of it.
    ///
    /// @param position `null`: of an error
    /// @param mayHaveMore whether there may be more than it hears of
    void onSent(CachedPartition cached, @Nullable PartitionOffsets position, boolean mayHaveMore) {
        cached.lastSent = position;
        if (mayHaveMore) {
            // Others have their turn.
            due.remove(cached);
            due.add(cached);
        }
    }

    /// Calls `wake` once when something changes that was not [due][#due]; at once if it has. On any thread.
    void await(Runnable wake) {
        waiter.set(wake);
        if (!changed.isEmpty()) {
            wake();
        }
    }

    /// A partition has changed. Any thread.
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

    /// Nobody waits any more.
    void stopWaiting() {
        waiter.set(null);
    }

    @Override
    public void close() {
        stopWaiting();
        partitions.values().forEach(CachedPartition::unwatch);
        partitions.clear();
        due.clear();
        unwatched.clear();
    }
}
