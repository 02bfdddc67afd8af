package io.mainstay.it.cluster;

import io.mainstay.client.lock.HeldLock;

import java.util.ArrayList;
import java.util.List;

/// A resource that is written under a lock. It rejects a writer whose fencing token is older than
/// the newest one seen. Thread-safe.
final class FencedStore {

    private long newest;
    private int handovers;
    private int rejected;
    private final List<String> violations = new ArrayList<>();

    synchronized long newest() {
        return newest;
    }

    /// @param before the newest token at the time the lock was requested
    synchronized void write(HeldLock lock, long before) {
        long token = lock.token();
        if (token <= before) {
            violations.add("token %d was given after %d".formatted(token, before));
        }
        if (token > newest) {
            newest = token;
            handovers++;
        } else {
            rejected++;
            // A stale token is expected if the holder knows that it may have lost the lock.
            if (lock.isHeld()) {
                violations.add("%s is held while others have had %d".formatted(lock, newest));
            }
        }
    }

    synchronized int handovers() {
        return handovers;
    }

    /// Returns the number of writes with stale tokens.
    synchronized int rejected() {
        return rejected;
    }

    /// Returns the invariant violations seen so far.
    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
