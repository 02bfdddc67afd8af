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

/// Which partitions a client reads over one connection, and from where. It names them once, and then those that change; it is told of those that have something new. So
/// thousands of partitions of which few get records cost as much as those few. Each request has the next number, from 1 on.
///
/// Without an id it lives for one request. Event loop only, but for [#noted].
final class FetchSession implements AutoCloseable {

    /// The number of a request that opens one.
    static final int OPENS = 0;

    /// What no change of a partition tells: who leads it, and whether its topic is still there. So often all of them are read.
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int id;
    private final Map<Key, Part> parts = new LinkedHashMap<>();

    /// Those that may have something new, the one that waited longest first.
    private final Set<Part> due = new LinkedHashSet<>();

    /// Those that changed since they were read last.
    private final Queue<Part> changed = new ConcurrentLinkedQueue<>();

    /// Those that may have no watch, or one of a topic that is gone.
    private final Set<Part> unwatched = new LinkedHashSet<>();

    private final AtomicReference<@Nullable Runnable> waiting = new AtomicReference<>();
    private int next = 1;
    private long lookedAt;

    private record Key(Uuid topicId, String topic, int partition) {}

    /// A partition that the client reads.
    static final class Part {
        private final Key key;
        private FetchPartition wish;

        /// What its client was told last, `null`: nothing.
        private @Nullable PartitionOffsets told;

        private final AtomicBoolean noted = new AtomicBoolean();
        private long watched;
        private @Nullable AutoCloseable watch;

        private Part(Key key, FetchPartition wish) {
            this.key = key;
            this.wish = wish;
        }

        Uuid topicId() {
            return key.topicId;
        }

        String topic() {
            return key.topic;
        }

        FetchPartition wish() {
            return wish;
        }

        boolean isNew(PartitionOffsets position) {
            PartitionOffsets last = told;
            return last == null
                    || last.end() != position.end()
                    || last.stableEnd() != position.stableEnd()
                    || last.start() != position.start();
        }

        private void unwatch() {
            AutoCloseable present = watch;
            watch = null;
            if (present != null) {
                try {
                    present.close();
                } catch (Exception e) {
                    throw new IllegalStateException("a watch cannot be ended", e);
                }
            }
        }
    }

    /// @param id 0: for one request
    /// @param nowNanos monotonic
    FetchSession(int id, long nowNanos) {
        this.id = id;
        this.lookedAt = nowNanos;
    }

    int id() {
        return id;
    }

    /// @return false if it is not the next one
    boolean takes(int number) {
        if (number != next) {
            return false;
        }
        next = next == Integer.MAX_VALUE ? 1 : next + 1;
        return true;
    }

    void change(FetchRequestData asked) {
        for (FetchTopic topic : asked.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                Key key = new Key(topic.topicId(), topic.topic(), partition.partition());
                Part part = parts.computeIfAbsent(key, its -> new Part(its, partition));
                part.wish = partition;
                due.add(part);
                if (part.watch == null) {
                    unwatched.add(part);
                }
            }
        }
        asked.forgottenTopicsData()
                .forEach(
                        topic ->
                                topic.partitions()
                                        .forEach(
                                                partition ->
                                                        forget(
                                                                new Key(
                                                                        topic.topicId(),
                                                                        topic.topic(),
                                                                        partition))));
    }

    private void forget(Key key) {
        Part gone = parts.remove(key);
        if (gone != null) {
            due.remove(gone);
            unwatched.remove(gone);
            gone.unwatch();
        }
    }

    Collection<Part> parts() {
        return parts.values();
    }

    /// Those that may have something new, in turn.
    ///
    /// @param version of the request
    /// @param nowNanos monotonic
    List<Part> due(TopicStore logs, Topics topics, short version, long nowNanos) {
        if (nowNanos - lookedAt >= LOOK_NANOS) {
            lookedAt = nowNanos;
            due.addAll(parts.values());
            unwatched.addAll(parts.values());
        }
        // Before they are read: what comes meanwhile is noticed.
        unwatched.forEach(part -> watch(part, logs, topics, version));
        unwatched.clear();
        for (Part part = changed.poll(); part != null; part = changed.poll()) {
            part.noted.set(false);
            if (parts.get(part.key) == part) {
                due.add(part);
            }
        }
        return List.copyOf(due);
    }

    private void watch(Part part, TopicStore logs, Topics topics, short version) {
        TopicView topic = topics.find(version, Fetch.SINCE_IDS, part.topic(), part.topicId());
        long partition = topic == null ? -1 : topic.partitionId(part.wish.partition());
        if (part.watch == null || part.watched != partition) {
            part.unwatch();
            part.watched = partition;
            part.watch = logs.watch(List.of(partition), () -> noted(part));
        }
    }

    /// There is nothing new in it: it is read again when it changes.
    void isRead(Part part) {
        due.remove(part);
    }

    /// The client hears of it.
    ///
    /// @param position `null`: of an error
    /// @param again whether there may be more than it hears of
    void told(Part part, @Nullable PartitionOffsets position, boolean again) {
        part.told = position;
        if (again) {
            // Others have their turn.
            due.remove(part);
            due.add(part);
        }
    }

    /// Calls `wake` once when something changes that was not [due][#due]; at once if it has. On any thread.
    void await(Runnable wake) {
        waiting.set(wake);
        if (!changed.isEmpty()) {
            wake();
        }
    }

    /// A partition has changed. Any thread.
    private void noted(Part part) {
        if (!part.noted.getAndSet(true)) {
            changed.add(part);
        }
        wake();
    }

    private void wake() {
        Runnable present = waiting.getAndSet(null);
        if (present != null) {
            present.run();
        }
    }

    /// Nobody waits any more.
    void stopWaiting() {
        waiting.set(null);
    }

    @Override
    public void close() {
        stopWaiting();
        parts.values().forEach(Part::unwatch);
        parts.clear();
        due.clear();
        unwatched.clear();
    }
}
