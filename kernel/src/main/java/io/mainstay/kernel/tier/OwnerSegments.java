package io.mainstay.kernel.tier;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/// The remote segments of one owner. The apply thread changes them, and any thread may read.
final class OwnerSegments {

    private final ConcurrentSkipListMap<Long, RemoteSegment> byEnd = new ConcurrentSkipListMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong evictedBytes = new AtomicLong();
    private volatile long localFrom;

    long localFrom() {
        return localFrom;
    }

    long bytes() {
        return bytes.get();
    }

    long evictedBytes() {
        return evictedBytes.get();
    }

    /// Returns the address below which every live payload is uploaded.
    long uploadedEnd() {
        var last = byEnd.lastEntry();
        return last == null ? 0 : last.getKey();
    }

    /// Returns the segments that end above the address, in order.
    Collection<RemoteSegment> after(long address) {
        return byEnd.tailMap(address, false).values();
    }

    Collection<RemoteSegment> all() {
        return byEnd.values();
    }

    @Nullable RemoteSegment covering(long address) {
        var next = byEnd.higherEntry(address);
        return next == null || next.getValue().start() > address ? null : next.getValue();
    }

    /// Whether the segment follows the last one, or is a copy of a present one.
    boolean accepts(RemoteSegment segment) {
        RemoteSegment present = byEnd.get(segment.end());
        return present == null
                ? segment.start() >= uploadedEnd()
                : present.withKey(segment.key()).equals(segment);
    }

    /// Returns the segment that was replaced, if any.
    @Nullable RemoteSegment put(RemoteSegment segment) {
        RemoteSegment replaced = byEnd.put(segment.end(), segment);
        if (replaced == null) {
            bytes.addAndGet(segment.bytes());
        }
        return replaced;
    }

    void evict(long end) {
        for (RemoteSegment segment : after(localFrom)) {
            if (segment.end() > end) {
                break;
            }
            evictedBytes.addAndGet(segment.bytes());
            localFrom = segment.end();
        }
    }

    /// Removes and returns the segments that end at or below the address.
    List<RemoteSegment> retire(long end) {
        List<RemoteSegment> retired = List.copyOf(byEnd.headMap(end, true).values());
        for (RemoteSegment segment : retired) {
            byEnd.remove(segment.end());
            bytes.addAndGet(-segment.bytes());
            if (segment.end() <= localFrom) {
                evictedBytes.addAndGet(-segment.bytes());
            }
        }
        if (byEnd.headMap(localFrom, true).isEmpty()) {
            localFrom = 0;
        }
        return retired;
    }
}
