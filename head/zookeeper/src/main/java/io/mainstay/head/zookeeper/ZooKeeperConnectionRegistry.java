package io.mainstay.head.zookeeper;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The connections of this node. Thread-safe.
final class ZooKeeperConnectionRegistry {

    private final int maxPerAddress;
    private final Map<ZooKeeperConnection, Boolean> open = new ConcurrentHashMap<>();
    private final Map<Long, ZooKeeperConnection> bySession = new ConcurrentHashMap<>();

    /// Connections of each address. Guarded by this, as is what follows.
    private final Map<String, Integer> byAddress = new HashMap<>();

    /// Of connections that are gone.
    private final ZooKeeperConnectionStats closedConnectionStats = new ZooKeeperConnectionStats();

    /// @param maxPerAddress connections
    ZooKeeperConnectionRegistry(int maxPerAddress) {
        this.maxPerAddress = maxPerAddress;
    }

    /// A connection begins; false if its address has too many.
    synchronized boolean register(ZooKeeperConnection connection, String address) {
        open.put(connection, true);
        return byAddress.merge(address, 1, Integer::sum) <= maxPerAddress;
    }

    synchronized void unregister(ZooKeeperConnection connection, String address) {
        if (open.remove(connection) != null) {
            byAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
            connection.stats().outstanding(0);
            closedConnectionStats.add(connection.stats());
        }
    }

    /// A session has one connection: the one before is closed.
    void bindSession(long session, ZooKeeperConnection connection) {
        ZooKeeperConnection previous = bySession.put(session, connection);
        if (previous != null && previous != connection) {
            previous.onSessionLost();
        }
    }

    void unbindSession(long session, ZooKeeperConnection connection) {
        bySession.remove(session, connection);
    }

    /// A session has ended: its client learns of it when it comes back.
    void onSessionEnded(long session) {
        ZooKeeperConnection connection = bySession.get(session);
        if (connection != null) {
            connection.onSessionLost();
        }
    }

    /// Address of who has a session here; empty: nobody.
    String address(long session) {
        ZooKeeperConnection connection = bySession.get(session);
        return connection == null ? "" : connection.remoteAddress().replace("/", "");
    }

    /// Whether they have a session or not.
    Collection<ZooKeeperConnection> all() {
        return Collections.unmodifiableSet(open.keySet());
    }

    int count() {
        return open.size();
    }

    /// Of all connections there were.
    synchronized ZooKeeperConnectionStats totalStats() {
        ZooKeeperConnectionStats sum = new ZooKeeperConnectionStats();
        sum.add(closedConnectionStats);
        open.keySet().forEach(connection -> sum.add(connection.stats()));
        return sum;
    }

    synchronized void resetStats() {
        closedConnectionStats.reset();
        open.keySet().forEach(connection -> connection.stats().reset());
    }
}
