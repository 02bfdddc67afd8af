package io.mainstay.kernel.timer;

/// A scheduled event. Ordered by due time, then by key.
///
/// @param dueMs Unix time, compared with the raft group's time
/// @param key identifies the subject, such as a session id; time and key are unique together
/// @param value arbitrary data of the owning state machine
public record Timer(long dueMs, long key, long value) implements Comparable<Timer> {

    @Override
    public int compareTo(Timer other) {
        return compare(dueMs, key, other.dueMs, other.key);
    }

    static int compare(long dueMs, long key, long otherDueMs, long otherKey) {
        int times = Long.compare(dueMs, otherDueMs);
        return times != 0 ? times : Long.compare(key, otherKey);
    }
}
