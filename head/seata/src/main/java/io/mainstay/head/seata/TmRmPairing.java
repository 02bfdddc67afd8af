package io.mainstay.head.seata;

import java.util.HashMap;
import java.util.Map;

/// Admits resource managers (RMs) to a node that requires credentials. Thread-safe.
///
/// An application process has two connections to a node, and Seata's client sends its access key
/// only on that of its transaction manager (TM). Each open, authenticated TM connection therefore
/// admits one RM connection with the same host, application id and transaction service group.
final class TmRmPairing {

    record Identity(String host, String application, String group) {}

    // Open connections; no count is 0. Guarded by this object.
    private final Map<Identity, Integer> tms = new HashMap<>();
    private final Map<Identity, Integer> rms = new HashMap<>();

    synchronized void addTm(Identity key) {
        tms.merge(key, 1, Integer::sum);
    }

    synchronized void removeTm(Identity key) {
        decrement(tms, key);
    }

    /// Returns `false` if every authenticated TM with this key already has its RM.
    synchronized boolean tryAddRm(Identity key) {
        if (rms.getOrDefault(key, 0) >= tms.getOrDefault(key, 0)) {
            return false;
        }
        rms.merge(key, 1, Integer::sum);
        return true;
    }

    synchronized void removeRm(Identity key) {
        decrement(rms, key);
    }

    private static void decrement(Map<Identity, Integer> counts, Identity key) {
        counts.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
    }
}
