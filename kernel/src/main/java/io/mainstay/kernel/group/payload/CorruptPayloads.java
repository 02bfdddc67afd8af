package io.mainstay.kernel.group.payload;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/// The payload records of one raft group that the journal replay found corrupt. Only the replay
/// changes it.
final class CorruptPayloads {

    /// The journal end positions of corrupt batches.
    private final TreeSet<Long> corruptBatches = new TreeSet<>();

    /// The address ranges of corrupt blocks.
    private final NavigableMap<Long, Long> corruptBlocks = new ConcurrentSkipListMap<>();

    void addBatch(long recordEnd) {
        corruptBatches.add(recordEnd);
    }

    void addBlock(long start, long end) {
        corruptBlocks.put(start, Math.max(end, corruptBlocks.getOrDefault(start, 0L)));
    }

    /// Returns the lowest address at or above the given one in a corrupt block, or `Long.MAX_VALUE`.
    long nextBlockAddress(long address) {
        return blockAt(address) != null
                ? address
                : Objects.requireNonNullElse(corruptBlocks.ceilingKey(address), Long.MAX_VALUE);
    }

    void clear() {
        corruptBlocks.clear();
        corruptBatches.clear();
    }

    /// Returns the start and end address of the corrupt block that covers `address`, or null. Any
    /// thread.
    Map.@Nullable Entry<Long, Long> blockAt(long address) {
        Map.Entry<Long, Long> block = corruptBlocks.floorEntry(address);
        return block != null && address < block.getValue() ? block : null;
    }

    /// Returns the corrupt address ranges, as alternating start and end (exclusive).
    ///
    /// @param byStart the indexed spans, by start address
    List<Long> ranges(NavigableMap<Long, PayloadSpan> byStart) {
        List<Long> ranges = new ArrayList<>();
        if (!corruptBatches.isEmpty()) {
            for (PayloadSpan span : byStart.values()) {
                switch (span) {
                    case PackedExtents run ->
                            run.forEach(journalRecord -> addIfCorrupt(journalRecord, ranges));
                    case PayloadRecord journalRecord -> addIfCorrupt(journalRecord, ranges);
                }
            }
        }
        // Skip the ranges that an older record still covers.
        corruptBlocks.forEach(
                (start, end) -> {
                    long from = start;
                    while (from < end) {
                        PayloadSpan span = PayloadSpan.covering(byStart, from);
                        if (span != null) {
                            from = span.end();
                            continue;
                        }
                        Long next = byStart.higherKey(from);
                        long to = next == null ? end : Math.min(end, next);
                        ranges.add(from);
                        ranges.add(to);
                        from = to;
                    }
                });
        return ranges;
    }

    private void addIfCorrupt(PayloadRecord journalRecord, List<Long> ranges) {
        if (corruptBatches.contains(journalRecord.recordEnd())) {
            ranges.add(journalRecord.start());
            ranges.add(journalRecord.end());
        }
    }
}
