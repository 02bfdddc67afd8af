package io.mainstay.log.view;

import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

/// Batches of a partition that follow each other, in four longs each. Immutable; a full one may lie
/// in a [BlockStore] and not in the heap.
///
/// ```
/// baseOffset | address | bytes (high half), offset of the last record from the first (low half) | newestMs
/// ```
///
/// @param firstOffset of its first batch that counts; there may be older ones in front of it, which
///     readers pass over
/// @param endOffset behind its last record
/// @param firstAddress of its first batch; addresses rise
/// @param maxTimestampMs the highest time of its records
/// @param bytes of all its batches
/// @param crc of the longs, which tells states of members apart
/// @param handle in the store; 0: not there
/// @param longs there may be more than are used; `null`: in the store only
public record IndexBlock(
        long firstOffset,
        long endOffset,
        long firstAddress,
        long maxTimestampMs,
        long bytes,
        int crc,
        int count,
        long handle,
        long @Nullable [] longs) {

    /// Batches in a full one: 32 KiB.
    public static final int MAX_BATCHES = 1024;

    public static final int LONGS_PER_BATCH = 4;

    /// The longs; from the disk if they are not in the heap.
    ///
    /// @throws RuntimeException if they are damaged, or gone because their records are
    public long[] read(BlockStore store) {
        return longs == null ? store.get(handle) : longs;
    }

    /// The same without what lies before an offset at which a batch begins.
    public IndexBlock from(long offset) {
        return firstOffset >= offset
                ? this
                : new IndexBlock(
                        offset,
                        endOffset,
                        firstAddress,
                        maxTimestampMs,
                        bytes,
                        crc,
                        count,
                        handle,
                        longs);
    }

    public static BatchLocation location(long[] longs, int index) {
        int at = index * LONGS_PER_BATCH;
        long base = longs[at];
        return new BatchLocation(
                base,
                base + (int) longs[at + 2],
                longs[at + 1],
                (int) (longs[at + 2] >>> 32),
                longs[at + 3]);
    }

    /// The index of the batch that holds an offset, or would.
    public static int find(long[] longs, int count, long offset) {
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (longs[middle * LONGS_PER_BATCH] <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
