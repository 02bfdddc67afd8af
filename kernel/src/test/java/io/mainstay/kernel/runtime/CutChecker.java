package io.mainstay.kernel.runtime;

import io.mainstay.kernel.group.SimHost;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Checks [ConsistentCut]s against the order in which clients saw their writes.
final class CutChecker {
    /// @param acknowledgedBefore the highest acknowledged offset of each group when it began
    private record Write(int group, long ticket, Map<Integer, Long> acknowledgedBefore) {}

    private record Cut(Map<Integer, Long> ends, Map<Integer, Long> acknowledgedBefore) {}

    private final Map<List<Long>, Long> offsets = new HashMap<>();
    private final Map<Integer, Long> acknowledged = new HashMap<>();
    private final List<Write> writes = new ArrayList<>();
    private final List<Cut> cuts = new ArrayList<>();

    void onWrite(int group, long ticket) {
        writes.add(new Write(group, ticket, Map.copyOf(acknowledged)));
    }

    void onApplied(int group, long ticket, long offset) {
        offsets.put(List.of((long) group, ticket), offset);
    }

    private long offsetOf(int group, long ticket) {
        return offsets.getOrDefault(List.of((long) group, ticket), Long.MAX_VALUE);
    }

    void onAcknowledged(int group, long ticket) {
        acknowledged.merge(group, offsetOf(group, ticket), Math::max);
    }

    /// Returns the receiver of a cut that begins now.
    Consumer<Map<Integer, Long>> beginCut() {
        Map<Integer, Long> before = Map.copyOf(acknowledged);
        return ends -> cuts.add(new Cut(ends, before));
    }

    /// Returns the number of cuts.
    int check() {
        for (Cut cut : cuts) {
            SimHost.require(
                    contains(cut, cut.acknowledgedBefore), "%s misses an acknowledged write", cut);
            for (Write write : writes) {
                SimHost.require(
                        offsetOf(write.group, write.ticket) >= cut.ends.get(write.group)
                                || contains(cut, write.acknowledgedBefore),
                        "%s has a write without its cause: %s",
                        cut,
                        write);
            }
        }
        return cuts.size();
    }

    private static boolean contains(Cut cut, Map<Integer, Long> offsets) {
        return offsets.entrySet().stream()
                .allMatch(each -> each.getValue() < cut.ends.get(each.getKey()));
    }
}
