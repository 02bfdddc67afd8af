package io.mainstay.kernel.group.payload;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;

import java.util.ArrayDeque;

/// Caches the most recently applied batches of all raft groups of a node, so that messages that are
/// consumed promptly are never read from disk. FIFO eviction. Thread-safe.
public final class PayloadCache {

    /// Heap overhead of a cached batch, including its entries in the maps of [JournalPayloadStore].
    private static final int OVERHEAD_BYTES = 256;

    /// Default number of evicted batches that share one map entry.
    public static final int DEFAULT_EXTENTS_PER_RUN = 256;

    /// Min number of evicted extents that justifies a scan of the whole queue.
    private static final int PURGE_THRESHOLD = 256;

    private final MemoryPool memory;
    private final int extentsPerRun;
    private final ArrayDeque<PayloadExtent> extents = new ArrayDeque<>();
    private long bytes;

    /// Number of evicted extents that are still queued behind cached ones.
    private int evicted;

    public PayloadCache(MemoryPool memory, int extentsPerRun) {
        this.memory = memory;
        this.extentsPerRun = extentsPerRun;
        memory.shrinkWith(this::trim);
    }

    /// See [PackedExtents].
    int extentsPerRun() {
        return extentsPerRun;
    }

    synchronized void add(PayloadExtent extent) {
        extents.add(extent);
        count(heapBytesOf(extent) + OVERHEAD_BYTES);
        trim();
    }

    private synchronized void trim() {
        while (extents.size() > 1 && bytes > memory.limitBytes()) {
            evict(extents.getFirst());
            extents.remove();
            evicted--;
            count(-OVERHEAD_BYTES);
        }
        if (evicted >= PURGE_THRESHOLD && evicted > extents.size() / 2) {
            extents.removeIf(PayloadExtent::isEvicted);
            count((long) -evicted * OVERHEAD_BYTES);
            evicted = 0;
        }
    }

    /// Evicts a batch that will not be read again, so that it is collected in the young generation
    /// instead of being copied until newer batches push it out.
    synchronized void evict(PayloadExtent extent) {
        if (!extent.isEvicted()) {
            count(-heapBytesOf(extent));
            extent.evict();
            evicted++;
        }
    }

    private static long heapBytesOf(PayloadExtent extent) {
        return extent.dataBytes() + HeapSize.paddingOf(extent.dataBytes());
    }

    private void count(long change) {
        memory.resize(bytes, bytes + change);
        bytes += change;
    }
}
