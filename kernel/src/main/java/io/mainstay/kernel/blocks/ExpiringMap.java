package io.mainstay.kernel.blocks;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/// A state machine's map from strings to small values that expire by age, for more entries than fit
/// in the heap. It is a leveled LSM tree in a [BlockStore].
///
/// A key is stored as its 128-bit hash, so keys cannot be listed. New entries collect in a
/// memtable, which is merged into the first level. A level above its size moves one block at a time
/// into the next. A lookup reads at most one block per level, and the first two levels have Bloom
/// filters.
///
/// The layout depends only on the order of changes, so replicas differ only in their handles.
/// Confined to the apply thread.
public final class ExpiringMap {
    public static final int MAX_VALUE_BYTES =
            (BlockStore.MAX_BLOCK_LONGS - HashedEntries.HEADER_LONGS) * Long.BYTES;
    private static final int MEMTABLE_NODE_BYTES = 56;

    /// @param fanout the max blocks of the first level, and the growth from each level to the next
    public record Sizing(int memtableLongs, int blockLongs, int fanout) {
        /// With values of 8 bytes, the levels hold about 30,000, a million, 30 million and a
        /// billion entries.
        public static final Sizing DEFAULT =
                new Sizing(4 * BlockStore.MAX_BLOCK_LONGS, BlockStore.MAX_BLOCK_LONGS, 32);
    }

    public record TimedValue(long timeMs, ByteBuffer value) {}

    private final BlockStore store;
    private final Sizing sizing;
    private final TreeSet<long[]> memtable =
            new TreeSet<>((one, other) -> HashedEntries.compare(one, 0, other, 0));
    private final List<HashedLevel> levels = new ArrayList<>();
    private int memtableLongs;
    private long expiredBeforeMs;

    public ExpiringMap(BlockStore store, Sizing sizing) {
        this.store = store;
        this.sizing = sizing;
    }

    /// Adds or replaces an entry.
    ///
    /// @param timeMs Unix time, not below that of the key's previous entry
    public void put(String key, long timeMs, ByteBuffer value) {
        Check.that(
                value.remaining() <= MAX_VALUE_BYTES,
                "a value of %d bytes does not fit into a block",
                value.remaining());
        long[] entry = HashedEntries.encode(key, timeMs, value);
        long[] replaced = findInMemtable(entry);
        if (replaced != null) {
            memtable.remove(replaced);
            memtableLongs -= replaced.length;
        }
        memtable.add(entry);
        memtableLongs += entry.length;
        if (memtableLongs >= sizing.memtableLongs) {
            flush();
        }
    }

    private long @Nullable [] findInMemtable(long[] hash) {
        long[] entry = memtable.floor(hash);
        return entry != null && HashedEntries.compare(entry, 0, hash, 0) == 0 ? entry : null;
    }

    private void flush() {
        level(0).merge(memtable.stream().flatMapToLong(Arrays::stream).toArray(), expiredBeforeMs);
        memtable.clear();
        memtableLongs = 0;
        long maxBlocks = sizing.fanout;
        for (int depth = 0; depth < levels.size(); depth++) {
            while (level(depth).blockCount() > maxBlocks) {
                level(depth + 1).merge(level(depth).removeNext(), expiredBeforeMs);
            }
            maxBlocks *= sizing.fanout;
        }
    }

    private HashedLevel level(int depth) {
        if (depth == levels.size()) {
            levels.add(new HashedLevel(store, depth, sizing.blockLongs));
        }
        return levels.get(depth);
    }

    /// Returns null if the key has no entry, or an expired one.
    public @Nullable TimedValue get(String key) {
        long[] hash = HashedEntries.hash(key);
        long[] entry = findInMemtable(hash);
        for (int depth = 0; entry == null && depth < levels.size(); depth++) {
            entry = levels.get(depth).find(hash);
        }
        return entry == null || isExpired(entry)
                ? null
                : new TimedValue(HashedEntries.timeMs(entry, 0), HashedEntries.value(entry));
    }

    private boolean isExpired(long[] entry) {
        return HashedEntries.timeMs(entry, 0) < expiredBeforeMs;
    }

    /// Expires all older entries. One that shares a block with newer ones keeps its disk space
    /// until they expire too, or the block is merged.
    public void expire(long beforeMs) {
        expiredBeforeMs = Math.max(expiredBeforeMs, beforeMs);
        memtable.removeIf(this::isExpired);
        countMemtable();
        levels.forEach(level -> level.expire(expiredBeforeMs));
    }

    private void countMemtable() {
        memtableLongs = memtable.stream().mapToInt(entry -> entry.length).sum();
    }

    /// Returns the highest argument of [#expire], or 0.
    public long expiredBeforeMs() {
        return expiredBeforeMs;
    }

    /// Estimates the heap, if the store accepts all blocks.
    public long heapBytes() {
        long bytes =
                (long) memtable.size() * MEMTABLE_NODE_BYTES + (long) memtableLongs * Long.BYTES;
        for (HashedLevel level : levels) {
            bytes += level.heapBytes();
        }
        return bytes;
    }

    /// Returns the handles for [BlockStore#onRestored].
    public List<Long> handles() {
        return levels.stream().flatMap(HashedLevel::handles).toList();
    }

    /// Writes the expiry time, the memtable and the levels.
    ///
    /// @param asHandles false includes the stored blocks, and gives equal bytes on all replicas
    public void write(FieldWriter out, Runnable endOfItem, boolean asHandles) {
        out.number(expiredBeforeMs).count(memtable.size());
        for (long[] entry : memtable) {
            out.numbers(entry);
            endOfItem.run();
        }
        out.count(levels.size());
        levels.forEach(level -> level.write(out, endOfItem, asHandles));
    }

    /// Fills a new map.
    public void read(FieldReader in) {
        expiredBeforeMs = in.number();
        memtable.addAll(in.list(in::numbers));
        countMemtable();
        for (int left = in.count(1); left > 0; left--) {
            level(levels.size()).read(in);
        }
    }
}
