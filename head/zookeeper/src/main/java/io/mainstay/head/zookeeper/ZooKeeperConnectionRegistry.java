package io.mainstay.head.zookeeper;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks this node's ZooKeeper connections by session and by client address. Thread-safe.
final class ZooKeeperConnectionRegistry {

    private final int maxPerAddress;
    private final SubtreeTraffic subtreeTraffic = new SubtreeTraffic();
    private final Map<ZooKeeperConnection, Boolean> open = new ConcurrentHashMap<>();
    private final Map<Long, ZooKeeperConnection> bySession = new ConcurrentHashMap<>();

    /// The number of connections per address. Guarded by this object, as are the next fields.
    private final Map<String, Integer> byAddress = new HashMap<>();

    private final ZooKeeperConnectionStats closedConnectionStats = new ZooKeeperConnectionStats();
    private long opened;
    private long rejected;

    /// @param maxPerAddress the max number of connections from one address
    ZooKeeperConnectionRegistry(int maxPerAddress) {
        this.maxPerAddress = maxPerAddress;
    }

    /// Registers a new connection. Returns false if its address has too many.
    synchronized boolean register(ZooKeeperConnection connection, String address) {
        open.put(connection, true);
        boolean isAccepted = byAddress.merge(address, 1, Integer::sum) <= maxPerAddress;
        opened++;
        rejected += isAccepted ? 0 : 1;
        return isAccepted;
    }

    /// Returns the totals that only Prometheus reads, under ZooKeeper's names.
    synchronized Map<String, Long> connectionTotals() {
        return Map.of(
                "connection_request_count",
                opened,
                "connection_rejected",
                rejected,
                "connection_drop_count",
                opened - open.size());
    }

    synchronized void unregister(ZooKeeperConnection connection, String address) {
        if (open.remove(connection) != null) {
            byAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
            connection.stats().outstanding(0);
            closedConnectionStats.add(connection.stats());
        }
    }

    /// Binds a session to a connection and closes its previous connection.
    void bindSession(long session, ZooKeeperConnection connection) {
        ZooKeeperConnection previous = bySession.put(session, connection);
        if (previous != null && previous != connection) {
            previous.onSessionLost();
        }
    }

    void unbindSession(long session, ZooKeeperConnection connection) {
        bySession.remove(session, connection);
    }

    /// Closes the connection of an ended session. The client learns of the expiry when it
    /// reconnects.
    void onSessionEnded(long session) {
        ZooKeeperConnection connection = bySession.get(session);
        if (connection != null) {
            connection.onSessionLost();
        }
    }

    /// Returns the address of the session's client, or an empty string if it is not connected to
    /// this node.
    String address(long session) {
        ZooKeeperConnection connection = bySession.get(session);
        return connection == null ? "" : connection.remoteAddress().replace("/", "");
    }

    /// Returns all connections, with or without a session.
    Collection<ZooKeeperConnection> all() {
        return Collections.unmodifiableSet(open.keySet());
    }

    SubtreeTraffic subtreeTraffic() {
        return subtreeTraffic;
    }

    int count() {
        return open.size();
    }

    /// Returns the sum over all open and closed connections.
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
