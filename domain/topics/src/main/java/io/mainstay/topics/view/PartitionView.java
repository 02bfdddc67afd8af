package io.mainstay.topics.view;

import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// An immutable snapshot of a partition.
///
/// @param start the log start offset
/// @param end the log end offset
/// @param stableEnd the last stable offset: no transaction is open before it
/// @param compaction the progress of compaction
/// @param epochs pairs of a leader epoch and its first offset, both ascending
/// @param full the full index blocks, oldest first
/// @param tail the block after them, which is still being filled; `null` if it is empty
public record PartitionView(
        long id,
        long start,
        long end,
        long stableEnd,
        CompactionProgress compaction,
        long[] epochs,
        AbortedTransactions aborted,
        IndexBlock[] full,
        @Nullable IndexBlock tail,
        BlockStore store) {

    /// Returns the size of all batches.
    public long bytes() {
        return compaction.cleanBytes() + compaction.dirtyBytes();
    }

    /// Whether [#batches] can serve an offset without reading the disk.
    public boolean isIndexedInHeap(long offset) {
        int block = blockOf(offset);
        return block == blockCount() || block(block).longs() != null;
    }

    /// Returns the index of the first block with records at or after an offset; compaction leaves
    /// gaps. Returns the block count if there is none.
    private int blockOf(long offset) {
        int found = floorBlock(offset);
        while (found < blockCount() && block(found).endOffset() <= offset) {
            found++;
        }
        return found;
    }

    /// The last block that begins at or before an offset, or the first one.
    private int floorBlock(long offset) {
        if (full.length == 0 || (tail != null && tail.firstOffset() <= offset)) {
            return full.length;
        }
        int low = 0;
        int high = full.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (full[middle].firstOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private int blockCount() {
        return full.length + (tail == null ? 0 : 1);
    }

    private IndexBlock block(int index) {
        return index < full.length ? full[index] : Objects.requireNonNull(tail);
    }

    /// Returns the batches of one block, starting with the one that contains `offset`, limited by
    /// `endBefore` and `maxBytes`. The first batch is returned whatever its size. Reads from disk
    /// unless [#isIndexedInHeap].
    public List<BatchLocation> batches(long offset, long endBefore, int maxBytes) {
        List<BatchLocation> found = new ArrayList<>();
        int index = blockOf(offset);
        if (index == blockCount() || offset >= endBefore) {
            return found;
        }
        IndexBlock block = block(index);
        long[] longs = block.read(store);
        long from = Math.max(offset, block.firstOffset());
        long bytes = 0;
        for (int i = IndexBlock.find(longs, block.count(), from); i < block.count(); i++) {
            BatchLocation location = IndexBlock.location(longs, i);
            if (location.lastOffset() < from) {
                continue;
            }
            bytes += location.bytes();
            if (location.baseOffset() >= endBefore || (!found.isEmpty() && bytes > maxBytes)) {
                break;
            }
            found.add(location);
        }
        return found;
    }

    /// Returns the first batch with a record at or after that time; `null` if there is none. May
    /// read from disk.
    public @Nullable BatchLocation firstBatchSince(long timeMs) {
        return firstBatchSince(timeMs, start);
    }

    /// Like [#firstBatchSince(long)], but only among batches with records at or after `offset`.
    public @Nullable BatchLocation firstBatchSince(long timeMs, long offset) {
        long from = Math.max(start, offset);
        for (int b = 0; b < blockCount(); b++) {
            IndexBlock block = block(b);
            if (block.maxTimestampMs() < timeMs || block.endOffset() <= from) {
                continue;
            }
            long[] longs = block.read(store);
            for (int i = 0; i < block.count(); i++) {
                BatchLocation location = IndexBlock.location(longs, i);
                if (location.maxTimestampMs() >= timeMs
                        && location.lastOffset() >= Math.max(from, block.firstOffset())) {
                    return location;
                }
            }
        }
        return null;
    }

    /// Returns the first batch with the highest timestamp; `null` if there is none. May read from
    /// disk.
    public @Nullable BatchLocation batchWithMaxTimestamp() {
        long newest = Long.MIN_VALUE;
        for (int b = 0; b < blockCount(); b++) {
            newest = Math.max(newest, block(b).maxTimestampMs());
        }
        BatchLocation found = blockCount() == 0 ? null : firstBatchSince(newest);
        // A block's max timestamp may belong to records that were deleted.
        return found == null && start < end ? scanForMaxTimestamp() : found;
    }

    private @Nullable BatchLocation scanForMaxTimestamp() {
        BatchLocation newest = null;
        for (int b = 0; b < blockCount(); b++) {
            IndexBlock block = block(b);
            long[] longs = block.read(store);
            for (int i = 0; i < block.count(); i++) {
                BatchLocation location = IndexBlock.location(longs, i);
                if (location.lastOffset() >= firstVisibleOffset(block)
                        && (newest == null
                                || location.maxTimestampMs() > newest.maxTimestampMs())) {
                    newest = location;
                }
            }
        }
        return newest;
    }

    /// Returns the last batch without reading the disk; `null` if there is none.
    public @Nullable BatchLocation lastBatch() {
        IndexBlock block = tail != null || full.length == 0 ? tail : full[full.length - 1];
        return block == null || start == end || block.longs() == null
                ? null
                : IndexBlock.location(block.longs(), block.count() - 1);
    }

    /// Returns the log start offset after applying the retention limits for age and size. May read
    /// from disk.
    ///
    /// @param cutoffMs older batches expire; [Long#MIN_VALUE] for no age limit
    /// @param retentionBytes at least this many bytes are retained; negative for no size limit
    public long startAfterRetention(long cutoffMs, long retentionBytes) {
        long left = bytes();
        long newStart = start;
        for (int b = 0; b < blockCount(); b++) {
            IndexBlock block = block(b);
            boolean wholeBlockExpired =
                    block.maxTimestampMs() < cutoffMs
                            || (retentionBytes >= 0 && left - block.bytes() >= retentionBytes);
            if (wholeBlockExpired && block.firstOffset() >= start) {
                left -= block.bytes();
                newStart = block.endOffset();
                continue;
            }
            long[] longs = block.read(store);
            for (int i = 0; i < block.count(); i++) {
                BatchLocation location = IndexBlock.location(longs, i);
                if (location.lastOffset() < firstVisibleOffset(block)) {
                    continue;
                }
                boolean expired =
                        location.maxTimestampMs() < cutoffMs
                                || (retentionBytes >= 0
                                        && left - location.bytes() >= retentionBytes);
                if (!expired) {
                    return newStart;
                }
                left -= location.bytes();
                newStart = location.lastOffset() + 1;
            }
        }
        return newStart;
    }

    private long firstVisibleOffset(IndexBlock block) {
        return Math.max(start, block.firstOffset());
    }

    /// The leader epoch in which an offset was written.
    public int epochOf(long offset) {
        int epoch = 0;
        for (int i = 0; i < epochs.length && epochs[i + 1] <= offset; i += 2) {
            epoch = (int) epochs[i];
        }
        return epoch;
    }

    /// Returns the largest known epoch up to `epoch`, and the offset at which the next one starts.
    ///
    /// The known epochs are those that still have records, and the current one. An epoch before all
    /// of them ends at the log start offset. Both values are -1 for an epoch that is negative or
    /// has not begun, which clients interpret as truncation.
    ///
    /// @param current the leader's epoch
    public long[] endOfEpoch(int epoch, int current) {
        if (epoch < 0 || epoch > current) {
            return new long[] {-1, -1};
        }
        if (epoch == current) {
            return new long[] {epoch, end};
        }
        long[] found = {epoch, start};
        for (int i = 0; i < epochs.length && epochs[i] <= epoch; i += 2) {
            long next = i + 3 < epochs.length ? epochs[i + 3] : end;
            if (next > start) {
                found[0] = epochs[i];
                found[1] = next;
            }
        }
        return found;
    }

    /// Returns the aborted transactions that have records between two offsets.
    public List<AbortedTransactionEntry> abortedBetween(long from, long to) {
        return aborted.between(from, to);
    }

    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }

    @Override
    public String toString() {
        return "partition %d: %d to %d, epochs %s"
                .formatted(id, start, end, Arrays.toString(epochs));
    }
}
