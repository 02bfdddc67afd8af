package io.mainstay.head.base.status;

/// The stats of a node's journal.
public record JournalJson(
        long end,
        long synced,
        int segments,
        int spareSegments,
        int segmentBytes,
        long records,
        long syncs,
        long syncNanos,
        long bytesCutAtStart,
        boolean full,
        boolean failed) {}
