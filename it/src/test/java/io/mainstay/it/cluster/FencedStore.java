package io.mainstay.it.cluster;

import io.mainstay.client.lock.HeldLock;

import java.util.ArrayList;
import java.util.List;

/// Something that is written under a lock: it refuses who comes with an older token than it has seen. Thread-safe.
final class FencedStore {

    private long newest;
    private int handovers;
    private int rejected;
    private final List<String> violations = new ArrayList<>();

    synchronized long newest() {
        return newest;
    }

    /// @param before the newest token when the lock was asked for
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
            // Who knows that it may have lost the lock is no surprise here.
            if (lock.isHeld()) {
                violations.add("%s is held while others have had %d".formatted(lock, newest));
            }
        }
    }

    synchronized int handovers() {
        return handovers;
    }

    /// Writes with old tokens.
    synchronized int rejected() {
        return rejected;
    }

    /// What must not happen.
    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
