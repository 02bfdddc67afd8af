package io.mainstay.kernel.group;

import java.util.ArrayDeque;

/// Keeps the batches that were applied last in memory, for all groups of a node: what is consumed soon is never read from the disk.
/// First in, first out; apply thread only.
final class PayloadCache {

    /// Bytes of the heap.
    static final long DEFAULT_MAX_BYTES = 64L << 20;

    /// What a batch takes of the heap beside its bytes, with its places in the maps of
    /// [JournalPayloadStore].
    private static final int OVERHEAD_BYTES = 256;

    /// Batches that share one place in the maps when their bytes are no longer here.
    static final int DEFAULT_EXTENTS_PER_RUN = 256;

    /// So many that were let go are worth a look at all.
    private static final int PURGE_THRESHOLD = 256;

    private final long maxBytes;
    private final int extentsPerRun;
    private final ArrayDeque<PayloadExtent> extents = new ArrayDeque<>();
    private long bytes;

    /// Those among the kept that were let go: they stand behind others that are still wanted.
    private int evicted;

    PayloadCache(long maxBytes, int extentsPerRun) {
        this.maxBytes = maxBytes;
        this.extentsPerRun = extentsPerRun;
    }

    /// See [PackedExtents].
    int extentsPerRun() {
        return extentsPerRun;
    }

    void add(PayloadExtent extent) {
        extents.add(extent);
        bytes += extent.dataBytes() + OVERHEAD_BYTES;
        while (extents.size() > 1 && bytes > maxBytes) {
            evict(extents.getFirst());
            extents.remove();
            evicted--;
            bytes -= OVERHEAD_BYTES;
        }
        if (evicted >= PURGE_THRESHOLD && evicted > extents.size() / 2) {
            extents.removeIf(PayloadExtent::isEvicted);
            bytes -= (long) evicted * OVERHEAD_BYTES;
            evicted = 0;
        }
    }

    /// Nobody will ask for the batch any more: the collector has it while it is young, and need not carry it along until others push it out.
    void evict(PayloadExtent extent) {
        if (!extent.isEvicted()) {
            bytes -= extent.dataBytes();
            extent.evict();
            evicted++;
        }
    }
}
