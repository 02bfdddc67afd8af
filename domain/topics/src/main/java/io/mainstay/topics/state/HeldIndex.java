package io.mainstay.topics.state;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.common.StoredLength;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.StateMachine.PayloadSink;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/// Held batches by their sequence number, which is never reused. Addresses ascend with it.
///
/// Full blocks move to the [BlockStore], and leave one bit per batch in the heap. A block is freed
/// with its last batch. Apply thread only.
final class HeldIndex {
    private static final int BLOCK_SLOTS = 512;
    private static final int LONGS_PER_SLOT = 5;

    /// @param dueMs the due time with which the batch was stored
    record Slot(long address, int bytes, long dueMs, long token, long fingerprint) {}

    private static final class Block {
        final long first;
        final long firstAddress;
        BitSet live = new BitSet();
        long handle;

        /// Empty if the block is in the store.
        long[] longs = {};

        Block(long first, long firstAddress) {
            this.first = first;
            this.firstAddress = firstAddress;
        }
    }

    private final BlockStore store;
    private final TreeMap<Long, Block> blocks = new TreeMap<>();
    private long next;
    private long cachedHandle;
    private long[] cached = {};

    HeldIndex(BlockStore store) {
        this.store = store;
    }

    /// Returns the sequence number.
    long add(Slot slot) {
        Block block = blockOf(next);
        if (block == null) {
            block = new Block(next, slot.address);
            blocks.put(next, block);
        }
        int index = (int) (next - block.first);
        int at = index * LONGS_PER_SLOT;
        if (at == block.longs.length) {
            block.longs = Arrays.copyOf(block.longs, Math.max(LONGS_PER_SLOT, 2 * at));
        }
        block.longs[at] = slot.address;
        block.longs[at + 1] = slot.bytes;
        block.longs[at + 2] = slot.dueMs;
        block.longs[at + 3] = slot.token;
        block.longs[at + 4] = slot.fingerprint;
        block.live.set(index);
        if (index == BLOCK_SLOTS - 1) {
            block.handle = store.put(block.longs);
            if (block.handle != 0) {
                block.longs = new long[0];
            }
        }
        return next++;
    }

    private @Nullable Block blockOf(long sequence) {
        Map.Entry<Long, Block> floor = blocks.floorEntry(sequence);
        return floor == null || sequence - floor.getKey() >= BLOCK_SLOTS ? null : floor.getValue();
    }

    @Nullable Slot find(long sequence) {
        Block block = blockOf(sequence);
        return block != null && block.live.get((int) (sequence - block.first))
                ? slot(block, (int) (sequence - block.first))
                : null;
    }

    private Slot slot(Block block, int index) {
        if (block.handle != 0 && block.handle != cachedHandle) {
            cached = store.get(block.handle);
            cachedHandle = block.handle;
        }
        long[] longs = block.handle == 0 ? block.longs : cached;
        int at = index * LONGS_PER_SLOT;
        return new Slot(
                longs[at], (int) longs[at + 1], longs[at + 2], longs[at + 3], longs[at + 4]);
    }

    /// Returns the lowest sequence number in use from `from` on; -1 if there is none.
    long ceiling(long from) {
        for (Block block : blocks.tailMap(from - BLOCK_SLOTS, false).values()) {
            int index = block.live.nextSetBit((int) Math.max(0, from - block.first));
            if (index >= 0) {
                return block.first + index;
            }
        }
        return -1;
    }

    void remove(long sequence) {
        Block block = Check.present(blockOf(sequence), "Held batch %d has no block", sequence);
        block.live.clear((int) (sequence - block.first));
        if (block.live.isEmpty()) {
            blocks.remove(block.first);
            if (block.handle != 0) {
                store.free(block.handle);
            }
        }
    }

    /// Returns a lower bound, which needs no disk read.
    long lowestAddress() {
        return blocks.isEmpty() ? Long.MAX_VALUE : blocks.firstEntry().getValue().firstAddress;
    }

    void forEachPayload(long from, long to, PayloadSink sink) {
        for (Block block : blocks.descendingMap().values()) {
            if (block.firstAddress >= to) {
                continue;
            }
            for (int i = block.live.nextSetBit(0); i >= 0; i = block.live.nextSetBit(i + 1)) {
                Slot slot = slot(block, i);
                if (slot.address < to && PayloadStore.mayReach(slot.address, slot.bytes, from)) {
                    sink.accept(slot.address, slot.bytes);
                }
            }
            if (block.firstAddress <= from) {
                return;
            }
        }
    }

    void forEachHandle(LongConsumer each) {
        blocks.values().stream()
                .mapToLong(block -> block.handle)
                .filter(handle -> handle != 0)
                .forEach(each);
    }

    void write(SnapshotLongWriter out) {
        out.put(next);
        out.put(blocks.size());
        for (Block block : blocks.values()) {
            out.put(block.first);
            out.put(block.firstAddress);
            out.put(block.handle);
            writeArray(out, block.live.toLongArray());
            writeArray(out, block.longs);
        }
    }

    void read(StoredInput in) {
        next = in.getLong();
        for (long left = in.getLong(); left > 0; left--) {
            Block block = new Block(in.getLong(), in.getLong());
            block.handle = in.getLong();
            block.live = BitSet.valueOf(readArray(in));
            block.longs = readArray(in);
            blocks.put(block.first, block);
        }
    }

    private static void writeArray(SnapshotLongWriter out, long[] longs) {
        out.put(longs.length);
        out.put(longs, longs.length);
    }

    private static long[] readArray(StoredInput in) {
        long[] longs = new long[StoredLength.readLongCount(in)];
        for (int i = 0; i < longs.length; i++) {
            longs[i] = in.getLong();
        }
        return longs;
    }
}
