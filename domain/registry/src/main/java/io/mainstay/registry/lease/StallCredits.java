package io.mainstay.registry.lease;

import io.mainstay.registry.lease.LeaseTable.ServiceLeases;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// Collects the stalls of this node and its peers, and credits them to the leases in one pass. A pass for
/// each stall would itself stall a busy node, and through its report all others. Not thread-safe.
final class StallCredits {
    private static final long MIN_INTERVAL_NANOS = 2_000_000_000L;

    private final Map<Integer, Long> nanosByPeer = new HashMap<>();
    private long localNanos;
    private @Nullable Long creditedAt;

    void addLocal(long nanos) {
        localNanos += nanos;
    }

    void addPeer(int node, long nanos) {
        nanosByPeer.merge(node, nanos, Long::sum);
    }

    /// Whether the last pass is long enough ago. A lease that seems overdue needs one in any case.
    boolean isDue(long now) {
        return creditedAt == null || now - creditedAt >= MIN_INTERVAL_NANOS;
    }

    /// Returns whether there was any stall.
    boolean credit(long now, Collection<ServiceLeases> services) {
        if (localNanos == 0 && nanosByPeer.isEmpty()) {
            return false;
        }
        for (ServiceLeases service : services) {
            for (LeaseSlot slot : service.byInstanceId().values()) {
                if (nanosByPeer.get(slot.node()) instanceof Long nanos) {
                    slot.creditStall(nanos, now);
                }
                if (localNanos > 0) {
                    slot.creditStall(localNanos, now);
                }
            }
        }
        nanosByPeer.clear();
        localNanos = 0;
        creditedAt = now;
        return true;
    }
}
