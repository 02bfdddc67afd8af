package io.mainstay.head.base.traffic;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Remembers the disconnected clients that network rules had admitted, for the warnings about those that
/// will be rejected. HTTP clients are connected only for each poll or heartbeat. Thread-safe.
final class RecentNetworkClients {

    static final Duration RETENTION = Duration.ofHours(1);
    static final int MAX_CLIENTS = 1_000;

    private record Key(String protocol, String host, String name) {}

    /// @param first keeps its id, so that a client that returns is not skipped between two pages
    private record Entry(ConnectionSnapshot first, long closedNanos) {}

    // Guarded by this.
    private final Map<Key, Entry> clients = new HashMap<>();
    private boolean hasOverflowed;
    private long overflowNanos;

    synchronized void add(ConnectionSnapshot closed, long nowNanos) {
        Key key = new Key(closed.protocol(), closed.host(), closed.client().name());
        Entry known = clients.get(key);
        if (known == null && clients.size() >= MAX_CLIENTS) {
            hasOverflowed = true;
            overflowNanos = nowNanos;
        } else {
            clients.put(key, new Entry(known == null ? closed : known.first(), nowNanos));
        }
    }

    synchronized void expire(long nowNanos) {
        clients.values().removeIf(entry -> nowNanos - entry.closedNanos() > RETENTION.toNanos());
        hasOverflowed &= nowNanos - overflowNanos <= RETENTION.toNanos();
    }

    /// Returns whether a client is missing for lack of room.
    synchronized boolean hasOverflowed() {
        return hasOverflowed;
    }

    synchronized SortedMap<Long, ConnectionSnapshot> after(long id) {
        TreeMap<Long, ConnectionSnapshot> byId = new TreeMap<>();
        clients.values().forEach(entry -> byId.put(entry.first().id(), entry.first()));
        return byId.tailMap(id, false);
    }
}
