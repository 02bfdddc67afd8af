package io.mainstay.topics.service;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Holds the callbacks that wait for partitions to change. Thread-safe.
final class PartitionWatchers {

    private final Map<Long, Set<Watch>> byPartition = new ConcurrentHashMap<>();

    /// Gives each registration its own identity, even if two use the same callback.
    private static final class Watch {
        private final Runnable onChange;

        Watch(Runnable onChange) {
            this.onChange = onChange;
        }
    }

    /// Removes a watch when it is closed.
    interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    Registration add(Collection<Long> partitions, Runnable onChange) {
        Watch watch = new Watch(onChange);
        List<Long> watched = List.copyOf(partitions);
        for (long partition : watched) {
            byPartition.compute(
                    partition,
                    (id, watches) -> {
                        Set<Watch> all = watches == null ? ConcurrentHashMap.newKeySet() : watches;
                        all.add(watch);
                        return all;
                    });
        }
        return () -> watched.forEach(partition -> remove(partition, watch));
    }

    private void remove(long partition, Watch watch) {
        byPartition.computeIfPresent(
                partition,
                (id, watches) -> {
                    watches.remove(watch);
                    return watches.isEmpty() ? null : watches;
                });
    }

    /// Notifies every watcher, because a replica or its leadership has left this node.
    void notifyAllPartitions() {
        byPartition.keySet().forEach(this::notifyChanged);
    }

    /// Any thread.
    void notifyChanged(long partition) {
        Set<Watch> watches = byPartition.get(partition);
        if (watches != null) {
            watches.forEach(watch -> watch.onChange.run());
        }
    }
}
