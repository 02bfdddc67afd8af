package io.mainstay.head.base;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Bounds the connections of a set of ports. At the limit, a new connection replaces the oldest
/// idle one, so that clients which only hold sockets cannot lock others out. Thread-safe.
public final class ConnectionLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);

    /// Each port may have this many connections even if the other ports have used up the limit.
    static final int RESERVED_PER_PORT = 64;

    /// Bounds the work for one new connection. The next one continues the search.
    private static final int MAX_CANDIDATES = 256;

    /// An open connection. Its methods are called on any thread.
    public interface Connection {
        /// Returns whether closing the connection interrupts no work.
        boolean isIdle();

        void close();
    }

    private record Slot(int port, int weight) {}

    private final String protocol;
    private final long max;

    // Guarded by this.
    private final LinkedHashMap<Connection, Slot> open = new LinkedHashMap<>();
    private final Map<Integer, Integer> countByPort = new HashMap<>();
    private long total;
    private long timesReached;

    public ConnectionLimiter(String protocol, long max) {
        this.protocol = protocol;
        this.max = max;
    }

    /// Counts a new connection, twice if it uses TLS. Returns `false` if the caller must close it.
    public boolean admit(Connection connection, int port, boolean isTls) {
        return admit(connection, port, isTls, true);
    }

    /// @param hasMemory if false, the connection must replace an idle one, as at the limit
    public boolean admit(Connection connection, int port, boolean isTls, boolean hasMemory) {
        Slot slot = new Slot(port, isTls ? 2 : 1);
        List<Connection> replaced;
        boolean isAdmitted;
        synchronized (this) {
            long limit = hasMemory ? max : Math.min(max, total);
            replaced = total + slot.weight() <= limit ? List.of() : makeRoomFor(slot, limit);
            isAdmitted =
                    total + slot.weight() <= limit
                            || countByPort.getOrDefault(port, 0) < RESERVED_PER_PORT;
            if (isAdmitted) {
                open.put(connection, slot);
                countByPort.merge(port, 1, Integer::sum);
                total += slot.weight();
            }
        }
        replaced.forEach(Connection::close);
        return isAdmitted;
    }

    private List<Connection> makeRoomFor(Slot slot, long limit) {
        if (Long.bitCount(++timesReached) == 1) {
            LOG.warn(
                    "Connection limit reached ({} times): the heap allows {} {} connections. Idle ones are closed, and then new ones",
                    timesReached,
                    limit,
                    protocol);
        }
        List<Connection> replaced = new ArrayList<>();
        for (int i = Math.min(open.size(), MAX_CANDIDATES);
                i > 0 && total + slot.weight() > limit;
                i--) {
            Map.Entry<Connection, Slot> oldest = open.firstEntry();
            if (oldest.getKey().isIdle()) {
                release(oldest.getKey());
                replaced.add(oldest.getKey());
            } else {
                open.putLast(oldest.getKey(), oldest.getValue());
            }
        }
        return replaced;
    }

    /// Stops counting a connection. Idempotent.
    public synchronized void release(Connection connection) {
        Slot slot = open.remove(connection);
        if (slot != null) {
            total -= slot.weight();
            countByPort.merge(slot.port(), -1, Integer::sum);
        }
    }

    synchronized long used() {
        return total;
    }

    long max() {
        return max;
    }

    synchronized long timesReached() {
        return timesReached;
    }
}
