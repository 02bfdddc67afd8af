package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupOffsetStore.Commit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Coalesces the commits that consumers send for single queues. A group has one write in flight, so its commits keep their order. Thread-safe.
final class OffsetCommitter {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetCommitter.class);

    /// Keeps a write within one RPC and one batch of the coordinator.
    private static final int MAX_COMMITS = 1_000;

    private static final int MAX_PENDING = 100_000;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Three of a client's commit intervals, so that a lasting conflict has no gaps.
    private static final long CONFLICT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Function<String, GroupOffsetStore> stores;
    private final Executor executor;
    private final Clock clock;

    /// When each group's commit last failed because Kafka consumers use the group.
    private final Map<GroupKey, Long> conflictNanos = new ConcurrentHashMap<>();

    // The following fields are guarded by this object.
    private final Map<GroupKey, Group> groups = new HashMap<>();
    private int pending;
    private long nextLogNanos;

    /// @param isMonotonic whether the commit cannot move its reader back
    private record Slot(long partition, int reader, boolean isMonotonic) {}

    private record Pending(Commit commit, @Nullable String filter) {}

    private static final class Group {
        final Map<Slot, Pending> waiting = new LinkedHashMap<>();

        /// The result of the write that will take `waiting`; `null` until one is requested.
        @Nullable CompletableFuture<String> next;

        CompletableFuture<String> latest = completedFuture("");
    }

    OffsetCommitter(Function<String, GroupOffsetStore> stores, Executor executor, Clock clock) {
        this.stores = stores;
        this.executor = executor;
        this.clock = clock;
        nextLogNanos = clock.nanoTime();
    }

    /// Adds a commit to the group's next write.
    ///
    /// @param filter that of the commit's reader, if it is to be stored
    synchronized void add(GroupKey key, Commit commit, @Nullable String filter) {
        if (pending >= MAX_PENDING) {
            throw BrokerException.unavailable(
                    "More than " + MAX_PENDING + " offsets are waiting to be committed");
        }
        Map<Slot, Pending> waiting = groups.computeIfAbsent(key, _ -> new Group()).waiting;
        boolean isMonotonic = !commit.activeReaders().isEmpty();
        pending -= waiting.size();
        Pending earlier = waiting.remove(new Slot(commit.partition(), commit.reader(), true));
        Slot slot = new Slot(commit.partition(), commit.reader(), isMonotonic);
        waiting.remove(slot);
        // Cohorts with the same filter share a reader, and one of them only follows the other.
        waiting.put(
                slot,
                isMonotonic && earlier != null && earlier.commit.offset() > commit.offset()
                        ? earlier
                        : new Pending(commit, filter));
        pending += waiting.size();
    }

    /// Adds a commit, and returns the result of its write.
    synchronized CompletableFuture<String> commit(
            GroupKey key, Commit commit, @Nullable String filter) {
        add(key, commit, filter);
        return flush(key);
    }

    /// Completes when the group's earlier commits have ended, with an error message or the empty string.
    synchronized CompletableFuture<String> flush(GroupKey key) {
        Group group = groups.get(key);
        if (group == null) {
            return completedFuture("");
        }
        if (group.next == null && !group.waiting.isEmpty()) {
            group.next = group.latest.thenComposeAsync(_ -> write(key, take(group)), executor);
            group.latest = group.next;
        }
        return group.latest;
    }

    /// Stops a consumer whose offsets cannot be stored. It would repeat or skip messages after a restart.
    void checkCanCommit(GroupKey key) {
        if (conflictNanos.containsKey(key)) {
            throw BrokerException.denied(GroupOffsetStore.inUseError(key.name()));
        }
    }

    synchronized void flushAll() {
        conflictNanos.values().removeIf(since -> clock.nanoTime() - since > CONFLICT_NANOS);
        groups.keySet().removeIf(key -> flush(key).isDone());
    }

    private synchronized List<Pending> take(Group group) {
        List<Pending> commits = List.copyOf(group.waiting.values());
        pending -= commits.size();
        group.waiting.clear();
        group.next = null;
        return commits;
    }

    private CompletableFuture<String> write(GroupKey key, List<Pending> commits) {
        int count = Math.min(commits.size(), MAX_COMMITS);
        List<Commit> batch = new ArrayList<>();
        Map<Integer, String> filters = new TreeMap<>();
        for (Pending each : commits.subList(0, count)) {
            batch.add(each.commit);
            if (each.filter != null) {
                filters.put(each.commit.reader(), each.filter);
            }
        }
        return stores.apply(key.namespace())
                .commit(key.name(), batch, filters)
                .thenCompose(
                        error -> {
                            if (!error.isEmpty()) {
                                onFailure(key, error);
                            }
                            return error.isEmpty() && count < commits.size()
                                    ? write(key, commits.subList(count, commits.size()))
                                    : completedFuture(error);
                        });
    }

    /// Clients commit one way, so they do not see this failure.
    private synchronized void onFailure(GroupKey key, String error) {
        if (error.equals(GroupOffsetStore.inUseError(key.name()))) {
            conflictNanos.put(key, clock.nanoTime());
        }
        if (clock.nanoTime() - nextLogNanos >= 0) {
            nextLogNanos = clock.nanoTime() + LOG_INTERVAL_NANOS;
            LOG.warn(
                    "Failed to commit offsets of RocketMQ group '{}' in namespace '{}': {}",
                    key.name(),
                    key.namespace(),
                    error);
        }
    }
}
