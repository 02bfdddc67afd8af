package io.mainstay.topics.coordinator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Detects that a producer's transaction changed state while a write for it was being verified.
///
/// Transactional offsets and markers are checked against the transaction's state, which takes a
/// round trip. If a marker overtook offsets meanwhile, they would become part of the next
/// transaction. If offsets overtook a repeated marker, it would end the next transaction. Each
/// write therefore holds a guard during its verification, and a write that proceeds invalidates the
/// guards that it overtakes.
///
/// One per partition of `__consumer_offsets`. Confined to the event thread.
final class TransactionGuards {

    static final class Guard {
        private final long producerId;
        private final boolean marker;
        private boolean valid = true;

        private Guard(long producerId, boolean marker) {
            this.producerId = producerId;
            this.marker = marker;
        }
    }

    private final Map<Long, List<Guard>> byProducer = new HashMap<>();

    /// Begins a verification.
    Guard acquire(long producerId, boolean marker) {
        Guard guard = new Guard(producerId, marker);
        byProducer.computeIfAbsent(producerId, id -> new ArrayList<>()).add(guard);
        return guard;
    }

    /// Ends a verification. If this returns true, the caller must enqueue its write at once.
    ///
    /// @param verified whether the transaction's state allowed the write
    boolean release(Guard guard, boolean verified) {
        List<Guard> others = byProducer.get(guard.producerId);
        if (others == null || !others.remove(guard)) {
            return false;
        }
        if (others.isEmpty()) {
            byProducer.remove(guard.producerId);
        }
        if (!verified || !guard.valid) {
            return false;
        }
        for (Guard other : others) {
            other.valid &= !guard.marker && !other.marker;
        }
        return true;
    }

    /// Called when the coordinator reloads, because another coordinator may have written anything
    /// meanwhile.
    void invalidateAll() {
        byProducer.clear();
    }
}
