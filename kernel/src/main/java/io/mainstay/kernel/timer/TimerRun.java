package io.mainstay.kernel.timer;

import io.mainstay.common.Check;
import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A sorted run of timers. It consists of blocks with three longs per timer, which move to the
/// [BlockStore] when they are full.
///
/// ```
/// dueMs | key | value
/// ```
/// A run is written once, in order. After that, timers are only removed, nearly always from the
/// front. Removed timers are marked in a bitmap, and a block is freed with its last timer.
final class TimerRun {

    static final int LONGS_PER_TIMER = 3;

    /// The max number of blocks that stay cached after being read from the store.
    private static final int MAX_CACHED_BLOCKS = 3;

    private final BlockStore store;
    private final int blockTimers;
    private final List<Block> blocks = new ArrayList<>();
    private final ArrayDeque<Block> loaded = new ArrayDeque<>();

    /// Consecutive timers, held on the heap, in the store, or both.
    static final class Block {
        final long firstDueMs;
        final long firstKey;
        long @Nullable [] longs;
        long handle;
        int count;
        int removedCount;

        /// An upper bound of the keys, learned when the block is searched. Not stored.
        long highestKey = Long.MAX_VALUE;

        /// The index of the first timer that has not been removed.
        int front;

        /// One bit per timer, set when it is removed; `null` until the first removal.
        long @Nullable [] removedBits;

        /// The lowest key of the remaining timers; only a lower bound if `lowestIsStale`.
        long lowest = Long.MAX_VALUE;

        boolean lowestIsStale;

        Block(long firstDueMs, long firstKey) {
            this.firstDueMs = firstDueMs;
            this.firstKey = firstKey;
        }

        boolean isRemoved(int at) {
            return removedBits != null && (removedBits[at >> 6] >>> at & 1) != 0;
        }
    }

    /// @param blockTimers the number of timers per block
    TimerRun(BlockStore store, int blockTimers) {
        this.store = store;
        this.blockTimers = blockTimers;
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    List<Block> blocks() {
        return blocks;
    }

    /// Appends a timer. Must not be called after [#seal].
    void add(long dueMs, long key, long value) {
        Block last = blocks.isEmpty() ? null : blocks.getLast();
        if (last == null || last.count == blockTimers) {
            last = new Block(dueMs, key);
            last.longs = new long[blockTimers * LONGS_PER_TIMER];
            blocks.add(last);
        }
        long[] longs = Check.present(last.longs, "the open block is not on the heap");
        int at = last.count * LONGS_PER_TIMER;
        longs[at] = dueMs;
        longs[at + 1] = key;
        longs[at + 2] = value;
        last.count++;
        last.highestKey = Long.MAX_VALUE;
        last.lowest = Math.min(last.lowest, key);
        if (last.count == blockTimers) {
            offload(last, longs);
        }
    }

    /// Ends the run and stores its last block.
    void seal() {
        if (!blocks.isEmpty() && blocks.getLast().count < blockTimers) {
            Block last = blocks.getLast();
            long[] longs = Check.present(last.longs, "the open block is not on the heap");
            offload(last, java.util.Arrays.copyOf(longs, last.count * LONGS_PER_TIMER));
        }
    }

    private void offload(Block block, long[] longs) {
        block.handle = store.put(longs);
        block.longs = block.handle == 0 ? longs : null;
    }

    long[] longs(Block block) {
        long[] current = block.longs;
        if (current != null) {
            return current;
        }
        long[] longs = store.get(block.handle);
        block.longs = longs;
        loaded.add(block);
        if (loaded.size() > MAX_CACHED_BLOCKS) {
            loaded.remove().longs = null;
        }
        return longs;
    }

    /// Returns a timer, and removes it if `removes`; `null` if it is not in this run.
    @Nullable Timer find(long dueMs, long key, boolean removes) {
        int index = blockOf(dueMs, key);
        if (index < 0) {
            return null;
        }
        Block block = blocks.get(index);
        long[] longs = longs(block);
        int low = block.front;
        int high = block.count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order =
                    Timer.compare(
                            longs[middle * LONGS_PER_TIMER],
                            longs[middle * LONGS_PER_TIMER + 1],
                            dueMs,
                            key);
            if (order == 0) {
                if (block.isRemoved(middle)) {
                    return null;
                }
                return removes ? remove(index, middle, longs) : timer(longs, middle);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /// Returns the index of the last block that starts at or before this time and key; -1 if there
    /// is none.
    private int blockOf(long dueMs, long key) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Block block = blocks.get(middle);
            if (Timer.compare(block.firstDueMs, block.firstKey, dueMs, key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    private Timer remove(int index, int at, long[] longs) {
        Timer removed = timer(longs, at);
        Block block = blocks.get(index);
        if (block.removedBits == null) {
            block.removedBits = new long[(blockTimers + 63) >> 6];
        }
        block.removedBits[at >> 6] |= 1L << at;
        block.removedCount++;
        block.lowestIsStale |= removed.key() == block.lowest;
        while (block.front < block.count && block.isRemoved(block.front)) {
            block.front++;
        }
        if (block.removedCount == block.count) {
            free(block);
            blocks.remove(index);
        }
        return removed;
    }

    private void free(Block block) {
        if (block.handle != 0) {
            store.free(block.handle);
            loaded.remove(block);
        }
    }

    /// Moves the earliest timer of the two runs to the end of `into`. Returns false if both are
    /// empty.
    static boolean moveFirst(TimerRun one, TimerRun other, TimerRun into) {
        TimerRun from;
        if (one.isEmpty() || other.isEmpty()) {
            from = one.isEmpty() ? other : one;
        } else {
            from = one.compareFirst(other) < 0 ? one : other;
        }
        if (from.isEmpty()) {
            return false;
        }
        Block block = from.blocks.getFirst();
        int at = block.front;
        long[] longs = from.longs(block);
        from.remove(0, at, longs);
        into.add(
                longs[at * LONGS_PER_TIMER],
                longs[at * LONGS_PER_TIMER + 1],
                longs[at * LONGS_PER_TIMER + 2]);
        return true;
    }

    private int compareFirst(TimerRun other) {
        Block ownBlock = blocks.getFirst();
        Block otherBlock = other.blocks.getFirst();
        long[] ownLongs = longs(ownBlock);
        long[] otherLongs = other.longs(otherBlock);
        return Timer.compare(
                ownLongs[ownBlock.front * LONGS_PER_TIMER],
                ownLongs[ownBlock.front * LONGS_PER_TIMER + 1],
                otherLongs[otherBlock.front * LONGS_PER_TIMER],
                otherLongs[otherBlock.front * LONGS_PER_TIMER + 1]);
    }

    static Timer timer(long[] longs, int at) {
        return new Timer(
                longs[at * LONGS_PER_TIMER],
                longs[at * LONGS_PER_TIMER + 1],
                longs[at * LONGS_PER_TIMER + 2]);
    }

    /// Returns the lowest key of the remaining timers.
    long lowestKey() {
        long lowest = Long.MAX_VALUE;
        for (Block block : blocks) {
            lowest = Math.min(lowest, lowestKey(block));
        }
        return lowest;
    }

    long lowestKey(Block block) {
        if (block.lowestIsStale) {
            long[] longs = longs(block);
            long lowest = Long.MAX_VALUE;
            for (int at = block.front; at < block.count; at++) {
                if (!block.isRemoved(at)) {
                    lowest = Math.min(lowest, longs[at * LONGS_PER_TIMER + 1]);
                }
            }
            block.lowest = lowest;
            block.lowestIsStale = false;
        }
        return block.lowest;
    }

    /// Visits the timers with keys from `from` to `to`, exclusive, in no particular order.
    void forEachInKeyRange(long from, long to, Consumer<Timer> visitor) {
        for (Block block : blocks) {
            if (block.highestKey < from || lowestKey(block) >= to) {
                continue;
            }
            long[] longs = longs(block);
            long highest = Long.MIN_VALUE;
            for (int at = block.front; at < block.count; at++) {
                long key = longs[at * LONGS_PER_TIMER + 1];
                highest = Math.max(highest, key);
                if (key >= from && key < to && !block.isRemoved(at)) {
                    visitor.accept(timer(longs, at));
                }
            }
            block.highestKey = highest;
        }
    }

    /// Removes all timers and frees their blocks in the store.
    void dropAll() {
        blocks.forEach(this::free);
        blocks.clear();
    }

    void forEachHandle(LongConsumer each) {
        for (Block block : blocks) {
            if (block.handle != 0) {
                each.accept(block.handle);
            }
        }
    }

    Cursor cursor(Timer from) {
        return new Cursor(from);
    }

    /// Iterates over the remaining timers in order. Any change to the run invalidates it.
    final class Cursor {
        private int block;
        private int at;
        private long[] longs = {};
        private @Nullable Timer current;

        private Cursor(Timer from) {
            block = blockOf(from.dueMs(), from.key());
            if (block >= 0) {
                at = blocks.get(block).front - 1;
                longs = longs(blocks.get(block));
            }
            do {
                advance();
            } while (current != null && current.compareTo(from) < 0);
        }

        /// Returns the current timer, or `null` at the end.
        @Nullable Timer current() {
            return current;
        }

        void advance() {
            at++;
            while (block < 0 || at >= blocks.get(block).count || blocks.get(block).isRemoved(at)) {
                if (block >= 0 && at < blocks.get(block).count) {
                    at++;
                    continue;
                }
                block++;
                if (block >= blocks.size()) {
                    current = null;
                    return;
                }
                at = blocks.get(block).front;
                longs = longs(blocks.get(block));
            }
            current = timer(longs, at);
        }
    }
}
