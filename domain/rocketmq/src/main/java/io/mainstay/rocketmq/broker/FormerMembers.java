package io.mainstay.rocketmq.broker;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.ClientChannel;
import io.mainstay.rocketmq.api.GroupMember;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Remembers the consumers that have just unregistered on a connection that is still open. Not thread-safe.
///
/// A 5.x client's request to unregister may overtake its last commits, which must still count for its filter.
final class FormerMembers {
    private static final long RETENTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// The estimated heap of an element of [Entry#readers].
    private static final long READER_BYTES = 24;

    /// @param readers by topic, those that the member's commits had to keep a position for when it left
    /// @param progress by partition id, without the queues that another consumer on the connection has taken over. Thread-safe
    record Entry(
            GroupMember member,
            Map<String, List<Integer>> readers,
            Map<Long, QueueProgress> progress,
            long bytes,
            long leftNanos) {}

    private final MemoryPool memory;
    private final Clock clock;
    private final Map<ClientChannel, Map<GroupKey, Entry>> entries = new HashMap<>();

    FormerMembers(MemoryPool memory, Clock clock) {
        this.memory = memory;
        this.clock = clock;
    }

    /// Does nothing if the node has no memory for the entry.
    ///
    /// @param memberBytes the heap of the member and its progress
    void add(
            GroupKey key,
            ClientChannel channel,
            GroupMember member,
            Map<String, List<Integer>> readers,
            Map<Long, QueueProgress> progress,
            long memberBytes) {
        remove(key, channel);
        long bytes =
                memberBytes + READER_BYTES * readers.values().stream().mapToLong(List::size).sum();
        if (!memory.tryAdd(bytes)) {
            return;
        }
        entries.computeIfAbsent(channel, _ -> new HashMap<>())
                .put(
                        key,
                        new Entry(
                                member,
                                readers,
                                new ConcurrentHashMap<>(progress),
                                bytes,
                                clock.nanoTime()));
    }

    @Nullable Entry find(GroupKey key, ClientChannel channel) {
        return entries.getOrDefault(channel, Map.of()).get(key) instanceof Entry found
                        && !isExpired(found)
                ? found
                : null;
    }

    private boolean isExpired(Entry entry) {
        return clock.nanoTime() - entry.leftNanos > RETENTION_NANOS;
    }

    long bytesOf(ClientChannel channel) {
        return entries.getOrDefault(channel, Map.of()).values().stream()
                .mapToLong(Entry::bytes)
                .sum();
    }

    /// Notes a reset, which the last commits must not undo.
    void onReset(ClientRpcs.OffsetsReset reset) {
        for (Map<GroupKey, Entry> byGroup : entries.values()) {
            if (byGroup.get(reset.group()) instanceof Entry entry) {
                for (long partition : reset.offsets().keySet()) {
                    if (entry.progress.get(partition) instanceof QueueProgress kept) {
                        kept.onReset(ClientRpcs.OffsetsReset.UNANNOUNCED);
                    }
                }
            }
        }
    }

    void remove(GroupKey key, ClientChannel channel) {
        if (entries.get(channel) instanceof Map<GroupKey, Entry> byGroup
                && byGroup.remove(key) instanceof Entry removed) {
            memory.release(removed.bytes);
            if (byGroup.isEmpty()) {
                entries.remove(channel);
            }
        }
    }

    void removeAll(ClientChannel channel) {
        if (entries.remove(channel) instanceof Map<GroupKey, Entry> byGroup) {
            byGroup.values().forEach(removed -> memory.release(removed.bytes));
        }
    }

    void expire() {
        for (ClientChannel channel : List.copyOf(entries.keySet())) {
            Map.copyOf(entries.getOrDefault(channel, Map.of()))
                    .forEach(
                            (key, entry) -> {
                                if (isExpired(entry)) {
                                    remove(key, channel);
                                }
                            });
        }
    }
}
