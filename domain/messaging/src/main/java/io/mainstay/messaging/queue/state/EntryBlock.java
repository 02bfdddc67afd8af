package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

/// Up to one block of consecutive index entries, one per message, for a queue's messages of one
/// priority. Readable from any thread, but only one at a time: the entries that exist at its
/// creation never change. Caches the block once it is read from disk.
public final class EntryBlock {

    private final BlockStore store;
    private final long handle;
    private final long start;
    private final long end;
    private long @Nullable [] longs;

    EntryBlock(BlockStore store, long @Nullable [] longs, long handle, long start, long end) {
        this.store = store;
        this.longs = longs;
        this.handle = handle;
        this.start = start;
        this.end = end;
    }

    /// Returns the number after the last entry.
    public long end() {
        return end;
    }

    /// Returns entries starting at a number. May read from disk.
    ///
    /// @param from a number within this block
    /// @param count the maximum number of entries; reading stops at [#end]
    /// @throws RuntimeException if the block is corrupt, or its messages were removed meanwhile
    public QueueEntry[] read(long from, int count) {
        long[] block = longs;
        if (block == null) {
            block = store.get(handle);
            longs = block;
        }
        QueueEntry[] entries = new QueueEntry[(int) Math.min(count, end - from)];
        for (int i = 0; i < entries.length; i++) {
            entries[i] =
                    EntryIndex.entry(block, (int) (from + i - start) * EntryIndex.LONGS_PER_ENTRY);
        }
        return entries;
    }
}
