package io.mainstay.kernel.blocks;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One level of an [ExpiringMap]: blocks with disjoint ranges of hashes, in order.
///
/// Blocks leave for the next level round-robin. So each level is rewritten in a cycle, and its
/// files are freed in about the order in which they were written.
final class HashedLevel {
    private static final int FILTERED_LEVELS = 2;
    private static final int BLOCK_HEAP_BYTES = 80;
    private static final int FILTER_HEAP_BYTES = 40 + HashedBlock.FILTER_BITS / Byte.SIZE;

    private final BlockStore store;
    private final int depth;
    private final int blockLongs;
    private final List<HashedBlock> blocks = new ArrayList<>();

    /// The hash of the last entry that left for the next level.
    private long[] cursor = {0, 0};

    HashedLevel(BlockStore store, int depth, int blockLongs) {
        this.store = store;
        this.depth = depth;
        this.blockLongs = blockLongs;
    }

    int blockCount() {
        return blocks.size();
    }

    long heapBytes() {
        return (long) blocks.size()
                * (BLOCK_HEAP_BYTES + (depth < FILTERED_LEVELS ? FILTER_HEAP_BYTES : 0));
    }

    /// Returns the number of blocks that start at or before an entry.
    private int blocksUpTo(long[] entries, int at) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (HashedEntries.compare(blocks.get(middle).firstHash, 0, entries, at) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static long[] lastHash(long[] entries) {
        int last = 0;
        for (int at = 0; at < entries.length; at = HashedEntries.next(entries, at)) {
            last = at;
        }
        return Arrays.copyOfRange(entries, last, last + 2);
    }

    /// Returns the entry with this hash, or null. Reads at most one block.
    long @Nullable [] find(long[] hash) {
        int count = blocksUpTo(hash, 0);
        return count == 0 ? null : blocks.get(count - 1).find(store, hash, depth < FILTERED_LEVELS);
    }

    /// Removes the block after the cursor, and returns its entries.
    long[] removeNext() {
        HashedBlock block = blocks.remove(blocksUpTo(cursor, 0) % blocks.size());
        long[] entries = block.entries(store);
        block.free(store);
        cursor = lastHash(entries);
        return entries;
    }

    /// Merges newer entries into the blocks that they overlap, and drops the expired ones of both.
    void merge(long[] newer, long expiredBeforeMs) {
        List<HashedBlock> overlapping =
                blocks.subList(
                        Math.max(0, blocksUpTo(newer, 0) - 1), blocksUpTo(lastHash(newer), 0));
        MergeOutput output = new MergeOutput(expiredBeforeMs);
        int newerAt = 0;
        for (HashedBlock block : overlapping) {
            long[] older = block.entries(store);
            int at = 0;
            while (at < older.length) {
                int order =
                        newerAt == newer.length
                                ? 1
                                : HashedEntries.compare(newer, newerAt, older, at);
                if (order < 0) {
                    newerAt = output.copy(newer, newerAt);
                } else {
                    at = order == 0 ? HashedEntries.next(older, at) : output.copy(older, at);
                }
            }
            block.free(store);
        }
        while (newerAt < newer.length) {
            newerAt = output.copy(newer, newerAt);
        }
        output.flush();
        overlapping.clear();
        overlapping.addAll(output.written);
    }

    /// Cuts ordered entries into blocks.
    private final class MergeOutput {
        private final List<HashedBlock> written = new ArrayList<>();
        private final long[] open = new long[BlockStore.MAX_BLOCK_LONGS];
        private final long expiredBeforeMs;
        private int length;

        MergeOutput(long expiredBeforeMs) {
            this.expiredBeforeMs = expiredBeforeMs;
        }

        /// Appends an entry unless it has expired, and returns the index after it.
        int copy(long[] entries, int at) {
            int end = HashedEntries.next(entries, at);
            if (HashedEntries.timeMs(entries, at) >= expiredBeforeMs) {
                if (length + end - at > blockLongs) {
                    flush();
                }
                System.arraycopy(entries, at, open, length, end - at);
                length += end - at;
            }
            return end;
        }

        void flush() {
            if (length > 0) {
                long[] entries = Arrays.copyOf(open, length);
                written.add(HashedBlock.of(entries, store.put(entries, depth)));
                length = 0;
            }
        }
    }

    /// Frees the blocks that have only older entries.
    void expire(long beforeMs) {
        Predicate<HashedBlock> isExpired = block -> block.newestMs < beforeMs;
        blocks.stream().filter(isExpired).forEach(block -> block.free(store));
        blocks.removeIf(isExpired);
    }

    Stream<Long> handles() {
        return blocks.stream().map(block -> block.handle).filter(handle -> handle != 0);
    }

    void write(FieldWriter out, Runnable endOfItem, boolean asHandles) {
        out.numbers(cursor).count(blocks.size());
        for (HashedBlock block : blocks) {
            block.write(out, store, asHandles);
            endOfItem.run();
        }
    }

    /// Fills a new level.
    void read(FieldReader in) {
        cursor = in.numbers();
        blocks.addAll(in.list(() -> HashedBlock.read(in)));
    }
}
