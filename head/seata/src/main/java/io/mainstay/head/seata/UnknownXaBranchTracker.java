package io.mainstay.head.seata;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Tracks how long the connected instances have reported an XA branch as unknown.
/// Thread-safe.
///
/// After an outage a transaction can be past its deadline at the first response. The instance that
/// holds the prepared branch needs time to reconnect before the branch may count as ended.
final class UnknownXaBranchTracker {

    /// Clients reconnect every 10 s, and an RM may need a second attempt after its TM.
    private static final long MIN_WAIT_NANOS = Duration.ofSeconds(30).toNanos();

    /// A longer time between two responses is an outage, and restarts the wait, unless a connection
    /// stayed open. A client whose threads wait for the rows that this transaction
    /// holds can be that slow again and again, and the rollback would never end.
    private static final long MAX_GAP_NANOS = Duration.ofSeconds(25).toNanos();

    /// Longer than the longest backoff between two calls.
    private static final long RETENTION_NANOS = Duration.ofMinutes(10).toNanos();

    private record Key(String xid, String branch) {}

    private record Wait(long firstNanos, long lastNanos, List<?> connections) {}

    private final LongSupplier nanoTime;

    // Guarded by this object.
    private final Map<Key, Wait> waits = new HashMap<>();
    private long purgedNanos;

    UnknownXaBranchTracker(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.purgedNanos = nanoTime.getAsLong();
    }

    /// Records that no instance knows the branch, and returns whether that has lasted long enough.
    ///
    /// @param connections the connections that were asked; empty if every long gap is an outage
    synchronized boolean recordUnknown(String xid, String branch, List<?> connections) {
        long now = nanoTime.getAsLong();
        if (now - purgedNanos > MAX_GAP_NANOS) {
            waits.values().removeIf(wait -> now - wait.lastNanos() > RETENTION_NANOS);
            purgedNanos = now;
        }
        Key key = new Key(xid, branch);
        Wait old = waits.get(key);
        long first = now;
        if (old != null
                && (now - old.lastNanos() <= MAX_GAP_NANOS
                        || !Collections.disjoint(old.connections(), connections))) {
            first = old.firstNanos();
        }
        waits.put(key, new Wait(first, now, connections));
        return now - first >= MIN_WAIT_NANOS;
    }
}
