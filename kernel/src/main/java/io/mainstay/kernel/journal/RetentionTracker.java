package io.mainstay.kernel.journal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the journal positions that each raft group still needs, which decide when a segment may
/// be recycled. Guarded by the journal's lock, except for [#lastEnd].
final class RetentionTracker {

    private final Map<Integer, Long> firstNeededByGroup = new HashMap<>();
    private final Map<Integer, Long> lastEndByGroup = new ConcurrentHashMap<>();

    /// Called before a group's record is written, and for each replayed one.
    void onRecordStart(int group, long position) {
        firstNeededByGroup.putIfAbsent(group, position);
    }

    void onRecordEnd(int group, long recordEnd) {
        lastEndByGroup.put(group, recordEnd);
    }

    /// Records that a group needs nothing below `position`.
    void release(int group, long position) {
        firstNeededByGroup.merge(group, position, Math::max);
    }

    /// Returns the first position that a group needs, or `fallback` if the group is unknown.
    long firstNeededPosition(int group, long fallback) {
        return firstNeededByGroup.getOrDefault(group, fallback);
    }

    /// Returns the first position that any group needs, at most `max`. A group that has released
    /// its last record needs none.
    long oldestNeededPosition(long max) {
        long keep = max;
        for (var group : firstNeededByGroup.entrySet()) {
            boolean needsNothing =
                    group.getValue() >= lastEndByGroup.getOrDefault(group.getKey(), Long.MAX_VALUE);
            keep = needsNothing ? keep : Math.min(keep, group.getValue());
        }
        return keep;
    }

    long lastEnd(int group) {
        return lastEndByGroup.getOrDefault(group, 0L);
    }
}
