package io.mainstay.topics.view;

import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

/// An index block for consecutive batches of a partition, with four longs per batch. Immutable. A
/// full block may be stored in a [BlockStore] instead of the heap.
///
/// ```
/// baseOffset | address | bytes (high half), last offset delta (low half) | maxTimestampMs
/// ```
///
/// @param firstOffset the offset of its first valid batch; readers skip any older batches before it
/// @param endOffset the offset after its last record
/// @param firstAddress the address of its first batch; addresses increase
/// @param maxTimestampMs the highest timestamp of its records
/// @param bytes the size of all its batches
/// @param crc the checksum of the longs, which detects diverging replicas
/// @param handle its handle in the store; 0 if it is not stored there
/// @param longs may be longer than needed; `null` if the block is only in the store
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

    /// The number of batches in a full block, which then takes 32 KiB.
    public static final int MAX_BATCHES = 1024;

    public static final int LONGS_PER_BATCH = 4;

    /// Returns the longs, from disk if they are not in the heap.
    ///
    /// @throws RuntimeException if they are corrupt, or were deleted with their records
    public long[] read(BlockStore store) {
        return longs == null ? store.get(handle) : longs;
    }

    /// Returns this block with the batches before `offset` hidden. The offset must be a batch
    /// boundary.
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

    /// Returns the index of the batch that contains an offset, or would contain it.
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
