package io.mainstay.kernel.blocks;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.BitSet;

/// An immutable block of [HashedEntries] in a [BlockStore], or on the heap if it was not stored.
final class HashedBlock {
    /// Gives about 2% false positives for a full block of small entries.
    static final int FILTER_BITS = 1 << 13;

    private static final int FILTER_PROBES = 4;

    final long[] firstHash;
    final long newestMs;

    /// 0 if the block is on the heap.
    final long handle;

    private final long @Nullable [] unstored;

    /// A Bloom filter of the hashes. Only a cache, built by the first lookup.
    private @Nullable BitSet filter;

    private HashedBlock(long[] firstHash, long newestMs, long handle, long @Nullable [] unstored) {
        this.firstHash = firstHash;
        this.newestMs = newestMs;
        this.handle = handle;
        this.unstored = unstored;
    }

    /// @param handle the result of storing `entries`
    static HashedBlock of(long[] entries, long handle) {
        long newestMs = Long.MIN_VALUE;
        for (int at = 0; at < entries.length; at = HashedEntries.next(entries, at)) {
            newestMs = Math.max(newestMs, HashedEntries.timeMs(entries, at));
        }
        return new HashedBlock(
                Arrays.copyOf(entries, 2), newestMs, handle, handle == 0 ? entries : null);
    }

    long[] entries(BlockStore store) {
        return unstored != null ? unstored : store.get(handle);
    }

    void free(BlockStore store) {
        if (handle != 0) {
            store.free(handle);
        }
    }

    /// Returns the entry with this hash, or null.
    long @Nullable [] find(BlockStore store, long[] hash, boolean usesFilter) {
        if (filter != null) {
            for (int probe = 0; probe < FILTER_PROBES; probe++) {
                if (!filter.get(filterBit(hash, 0, probe))) {
                    return null;
                }
            }
        }
        long[] entries = entries(store);
        if (usesFilter && filter == null) {
            filter = filterOf(entries);
        }
        return HashedEntries.find(entries, hash);
    }

    private static BitSet filterOf(long[] entries) {
        BitSet bits = new BitSet(FILTER_BITS);
        for (int at = 0; at < entries.length; at = HashedEntries.next(entries, at)) {
            for (int probe = 0; probe < FILTER_PROBES; probe++) {
                bits.set(filterBit(entries, at, probe));
            }
        }
        return bits;
    }

    /// Uses the second half of the hash, because the first is similar within a block.
    private static int filterBit(long[] entries, int at, int probe) {
        return (int) (entries[at + 1] >>> (probe * Short.SIZE)) & (FILTER_BITS - 1);
    }

    /// Writes 0 and the entries, or the handle, the first hash and the newest time.
    void write(FieldWriter out, BlockStore store, boolean asHandle) {
        if (asHandle && handle != 0) {
            out.number(handle).numbers(firstHash).number(newestMs);
        } else {
            out.number(0).numbers(entries(store));
        }
    }

    static HashedBlock read(FieldReader in) {
        long handle = in.number();
        return handle == 0
                ? of(in.numbers(), 0)
                : new HashedBlock(in.numbers(), in.number(), handle, null);
    }
}
