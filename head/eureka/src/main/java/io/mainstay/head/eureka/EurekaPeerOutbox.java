package io.mainstay.head.eureka;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Holds the changes pending for one Eureka peer. There is at most one entry per instance, because
/// only the current state is sent. Thread-safe.
final class EurekaPeerOutbox {

    static final int HEARTBEAT = 1;
    static final int STATUS = 2;
    static final int REGISTER = 4;
    static final int CANCEL = 8;

    /// Further entries are dropped. That is safe: heartbeats repeat, and a peer that gets one for
    /// an unknown instance is sent the full registration.
    static final int MAX_ENTRIES = 250_000;

    /// @param flags a bit set of the constants above; [#CANCEL] is never combined with others
    /// @param stampMs for a cancellation, the owner's timestamp of the cancelled registration
    record Entry(int flags, long stampMs) {
        boolean has(int mask) {
            return (flags & mask) != 0;
        }
    }

    private final Map<InstanceKey, Entry> entries = new ConcurrentHashMap<>();

    /// The instances replicated to the peer, with their owners' timestamps.
    private final Map<InstanceKey, Long> replicated = new ConcurrentHashMap<>();

    void add(InstanceKey key, int flags, long stampMs) {
        if (entries.size() < MAX_ENTRIES || entries.containsKey(key)) {
            entries.merge(key, new Entry(flags, stampMs), EurekaPeerOutbox::merge);
        }
    }

    /// Requeues an entry that could not be sent. Entries added in the meantime take precedence.
    void requeue(InstanceKey key, Entry entry) {
        entries.merge(key, entry, (newer, older) -> merge(older, newer));
    }

    @Nullable Entry take(InstanceKey key) {
        return entries.remove(key);
    }

    @Nullable Entry peek(InstanceKey key) {
        return entries.get(key);
    }

    List<InstanceKey> keys() {
        return List.copyOf(entries.keySet());
    }

    /// Drops a pending cancellation, because the peer has a newer registration.
    void onPeerRegistered(InstanceKey key) {
        replicated.remove(key);
        dropCancel(key);
    }

    void onPeerCancelled(InstanceKey key) {
        replicated.remove(key);
        entries.remove(key);
    }

    void dropCancel(InstanceKey key) {
        entries.computeIfPresent(key, (same, entry) -> entry.has(CANCEL) ? null : entry);
    }

    void markReplicated(RegisteredInstance instance) {
        replicated.put(instance.key(), instance.ownerStampMs());
    }

    /// Queues a cancellation for each replicated instance whose local lease has expired.
    void cancelExpired(Predicate<InstanceKey> existsLocally) {
        replicated.forEach(
                (key, stampMs) -> {
                    if (!existsLocally.test(key) && !entries.containsKey(key)) {
                        add(key, CANCEL, stampMs);
                    }
                });
    }

    void unmarkReplicated(InstanceKey key) {
        replicated.remove(key);
    }

    private static Entry merge(Entry older, Entry newer) {
        if (newer.has(CANCEL)) {
            return newer;
        }
        if (older.has(CANCEL)) {
            // Ignore a heartbeat or status change for a cancelled instance.
            return newer.has(REGISTER) ? newer : older;
        }
        return new Entry(older.flags | newer.flags, 0);
    }
}
