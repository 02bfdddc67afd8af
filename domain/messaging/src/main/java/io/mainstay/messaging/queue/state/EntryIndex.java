package io.mainstay.messaging.queue.state;

import io.mainstay.common.Check;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.messaging.queue.state.QueueMemory.Pressure;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/// The index of a queue's messages of one priority: one entry per message, by number, from the
/// oldest retained to the newest. The entries are stored in blocks of up to [#BLOCK_ENTRIES]
/// entries with four longs each.
///
/// ```
/// address | bytes (high half), bodyBytes (low half) | timeMs | expiresMs
/// ```
/// The heap holds a few full blocks and the active one. The other blocks of a backlog spill to the
/// [BlockStore] when they are full, and are loaded a few at a time on demand. A queue therefore
/// uses the same heap for a thousand messages as for ten million.
///
/// If many queues exceed the [QueueMemory] budget, blocks are shorter and only the newest stay in
/// the heap. Block boundaries may differ between replicas.
final class EntryIndex {

    /// The maximum number of entries in a block: 32 KiB.
    static final int BLOCK_ENTRIES = 1024;

    /// The entries per block under high and critical memory pressure. Each is a capacity that a
    /// growing block passes through.
    private static final int HIGH_PRESSURE_BLOCK_ENTRIES = 256;

    static final int CRITICAL_PRESSURE_BLOCK_ENTRIES = 64;

    static final int LONGS_PER_ENTRY = 4;
    private static final int INITIAL_ENTRIES = 16;

    /// The number of full blocks that stay in the heap. A queue whose consumers keep up never
    /// spills one.
    private static final int HEAP_BLOCKS = 2;

    /// The same limit under memory pressure.
    private static final int HEAP_BLOCKS_UNDER_PRESSURE = 1;

    /// The number of blocks cached after loading from the store. One less for each step of
    /// [QueueMemory] pressure.
    private static final int MAX_LOADED_BLOCKS = 3;

    /// The heap overhead per block.
    private static final int SLOT_BYTES = 128;

    private final BlockStore store;
    private final QueueMemory memory;
    private final List<Slot> slots = new ArrayList<>();
    private final ArrayDeque<Slot> loaded = new ArrayDeque<>();

    /// The number of blocks that are only in the heap.
    private int unstored;

    /// The number after the last entry.
    private long end;

    /// The highest address of any entry added.
    private long highest = -1;

    /// The number of blocks with an entry whose address is lower than an earlier entry's, as
    /// happens for a multi-entry transaction. If 0, addresses increase from entry to entry.
    private int unordered;

    /// A block in the heap, in the store, or both. It ends where the next one begins.
    static final class Slot {
        final long from;
        long @Nullable [] longs;

        /// 0 if the block is not in the store. A stored block is never appended to.
        long handle;

        final Summary summary = new Summary();

        Slot(long from) {
            this.from = from;
        }
    }

    /// Block metadata that is available without loading the block: the time of its last message,
    /// its body bytes, its bytes in the payload store, and its number of chunked messages. Covers
    /// added and restored entries.
    static final class Summary {
        long lastMs;
        long bytes;
        long storedBytes;
        long chunked;

        /// The address range. If the block is empty or the range is unknown, `lowest` is above
        /// `highest`.
        long lowest = Long.MAX_VALUE;

        long highest = -1;

        /// See [EntryIndex#unordered].
        boolean unordered;

        boolean isKnown() {
            return lowest <= highest;
        }
    }

    EntryIndex(BlockStore store, QueueMemory memory) {
        this.store = store;
        this.memory = memory;
    }

    /// Appends an entry.
    ///
    /// @param number the number after the last entry; any number if the index is empty
    void add(long number, QueueEntry entry) {
        if (isFull(number) && ensureCapacity(number, blockSize())) {
            spill();
        }
        put(number, entry);
    }

    /// Like [#add], but never spills. Used while restoring a snapshot.
    void restore(long number, QueueEntry entry) {
        if (isFull(number)) {
            ensureCapacity(number, BLOCK_ENTRIES);
        }
        put(number, entry);
    }

    private boolean isFull(long number) {
        if (slots.isEmpty()) {
            return true;
        }
        Slot last = slots.getLast();
        long[] longs = last.longs;
        return longs == null || (number - last.from) * LONGS_PER_ENTRY >= longs.length;
    }

    private int blockSize() {
        return switch (memory.pressure()) {
            case NORMAL -> BLOCK_ENTRIES;
            case HIGH -> HIGH_PRESSURE_BLOCK_ENTRIES;
            case CRITICAL -> CRITICAL_PRESSURE_BLOCK_ENTRIES;
        };
    }

    /// Makes space for the entry, in the last block or in a new one.
    ///
    /// @return whether a new block was started, so that the previous one is complete
    private boolean ensureCapacity(long number, int size) {
        boolean isNew =
                slots.isEmpty()
                        || slots.getLast().handle != 0
                        || number - slots.getLast().from >= size;
        if (isNew) {
            slots.add(new Slot(number));
            unstored++;
            memory.add(SLOT_BYTES);
        }
        Slot last = slots.getLast();
        int count = (int) (number - last.from);
        // Start small, so that a queue with few messages uses little heap.
        int capacity = Math.min(BLOCK_ENTRIES, Math.max(INITIAL_ENTRIES, count * LONGS_PER_ENTRY));
        long[] before = last.longs;
        last.longs =
                before == null
                        ? new long[capacity * LONGS_PER_ENTRY]
                        : Arrays.copyOf(before, capacity * LONGS_PER_ENTRY);
        memory.add((long) capacity * LONGS_PER_ENTRY * Long.BYTES - bytes(before));
        return isNew;
    }

    private void put(long number, QueueEntry entry) {
        Slot slot = slots.getLast();
        long[] longs = Check.present(slot.longs, "The active index block is not in the heap");
        int at = (int) (number - slot.from) * LONGS_PER_ENTRY;
        longs[at] = entry.address();
        longs[at + 1] = (long) entry.bytes() << 32 | entry.bodyBytes();
        longs[at + 2] = entry.timeMs();
        longs[at + 3] = entry.expiresMs();
        slot.summary.lastMs = entry.timeMs();
        slot.summary.bytes += entry.bodyBytes();
        slot.summary.storedBytes += entry.bytes();
        slot.summary.chunked += entry.isChunked() ? 1 : 0;
        includeAddress(slot.summary, entry.address());
        if (entry.address() < highest && !slot.summary.unordered) {
            slot.summary.unordered = true;
            unordered++;
        }
        highest = Math.max(highest, entry.address());
        end = number + 1;
    }

    private static long bytes(long @Nullable [] longs) {
        return longs == null ? 0 : (long) longs.length * Long.BYTES;
    }

    private static void includeAddress(Summary summary, long address) {
        summary.lowest = Math.min(summary.lowest, address);
        summary.highest = Math.max(summary.highest, address);
    }

    /// Returns whether addresses increase from entry to entry.
    boolean isOrdered() {
        return unordered == 0;
    }

    /// Returns the lowest address in the block that contains `number`, including settled entries.
    long blockLowest(long number) {
        return summaryWithAddresses(number).lowest;
    }

    /// Returns the highest address in the block that contains `number`, including settled entries.
    long blockHighest(long number) {
        return summaryWithAddresses(number).highest;
    }

    /// Older snapshots lack a block's address range. The block is then loaded once to compute it.
    private Summary summaryWithAddresses(long number) {
        Slot slot = slot(number);
        if (!slot.summary.isKnown()) {
            long[] longs = longs(slot);
            for (int at = 0; at < longs.length; at += LONGS_PER_ENTRY) {
                includeAddress(slot.summary, longs[at]);
            }
        }
        return slot.summary;
    }

    // --- spilling and loading -------------------------------------------------------------------

    /// Spills surplus blocks to the store, the newest first, because consumers read from the front.
    /// Never spills the active block.
    private void spill() {
        int heapBlocks =
                memory.pressure() == Pressure.NORMAL ? HEAP_BLOCKS : HEAP_BLOCKS_UNDER_PRESSURE;
        // Under memory pressure, keep the newest full block: a consumer that keeps up needs it
        // next.
        int first =
                slots.size()
                        - 2
                        - (memory.pressure() == Pressure.NORMAL ? 0 : HEAP_BLOCKS_UNDER_PRESSURE);
        for (int i = first; i >= 0 && unstored - 1 > heapBlocks; i--) {
            if (!spill(slots.get(i))) {
                return;
            }
        }
    }

    /// @return false if the store cannot accept the block now
    private boolean spill(Slot slot) {
        long[] longs = slot.longs;
        if (slot.handle == 0 && longs != null) {
            int used = (int) (endOf(slot) - slot.from) * LONGS_PER_ENTRY;
            slot.handle = store.put(used == longs.length ? longs : Arrays.copyOf(longs, used));
            if (slot.handle == 0) {
                return false;
            }
            unstored--;
            evict(slot);
        }
        return true;
    }

    private void evict(Slot slot) {
        memory.add(-bytes(slot.longs));
        slot.longs = null;
    }

    /// Under memory pressure, evicts the blocks that were kept while memory was plentiful.
    ///
    /// @param live the number of unsettled messages; if it is low, the consumers keep up
    void shrink(long live) {
        Pressure pressure = memory.pressure();
        if (pressure == Pressure.NORMAL || slots.isEmpty()) {
            return;
        }
        loaded.forEach(this::evict);
        loaded.clear();
        spill();
        if (pressure == Pressure.CRITICAL && live >= CRITICAL_PRESSURE_BLOCK_ENTRIES) {
            for (int i = Math.max(0, slots.size() - 2); i < slots.size(); i++) {
                Slot slot = slots.get(i);
                if (endOf(slot) - slot.from >= CRITICAL_PRESSURE_BLOCK_ENTRIES && !spill(slot)) {
                    return;
                }
            }
        }
    }

    private long[] longs(Slot slot) {
        long[] longs = slot.longs;
        return longs == null ? load(slot) : longs;
    }

    private long[] load(Slot slot) {
        long[] longs = readFromStore(slot);
        slot.longs = longs;
        memory.add(bytes(longs));
        loaded.add(slot);
        int max = MAX_LOADED_BLOCKS - memory.pressure().ordinal();
        while (loaded.size() > max) {
            evict(loaded.remove());
        }
        return longs;
    }

    private long[] readFromStore(Slot slot) {
        try {
            return store.get(slot.handle);
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    "messages %d to %d cannot be found: %s"
                            .formatted(slot.from, endOf(slot) - 1, e.getMessage()),
                    e);
        }
    }

    // --- entries -------------------------------------------------------------------------------

    QueueEntry get(long number) {
        Slot slot = slot(number);
        return entry(longs(slot), at(slot, number));
    }

    private static int at(Slot slot, long number) {
        return (int) (number - slot.from) * LONGS_PER_ENTRY;
    }

    static QueueEntry entry(long[] longs, int at) {
        return new QueueEntry(
                longs[at],
                (int) (longs[at + 1] >>> 32),
                (int) longs[at + 1],
                longs[at + 2],
                longs[at + 3]);
    }

    private long field(long number, int field) {
        Slot slot = slot(number);
        return longs(slot)[at(slot, number) + field];
    }

    boolean isChunked(long number) {
        long sizes = field(number, 1);
        return (int) sizes > (int) (sizes >>> 32);
    }

    int bodyBytes(long number) {
        return (int) field(number, 1);
    }

    int storedBytes(long number) {
        return (int) (field(number, 1) >>> 32);
    }

    long address(long number) {
        return field(number, 0);
    }

    long timeMs(long number) {
        return field(number, 2);
    }

    // --- blocks --------------------------------------------------------------------------------

    /// Returns the first number of the block that contains `number`. Entries before `number` may be
    /// settled.
    long blockStart(long number) {
        return slot(number).from;
    }

    /// Returns the number after the last entry of the block that contains `number`.
    long blockEnd(long number) {
        int index = indexOf(number);
        return index + 1 == slots.size() ? end : slots.get(index + 1).from;
    }

    private long endOf(Slot slot) {
        return slot == slots.getLast() ? end : blockEnd(slot.from);
    }

    /// Returns the body bytes of all entries of a block.
    long blockBytes(long number) {
        return slot(number).summary.bytes;
    }

    /// Returns the bytes that a block's messages take in the group's payload store.
    long blockStoredBytes(long number) {
        return slot(number).summary.storedBytes;
    }

    boolean hasChunked(long number) {
        return slot(number).summary.chunked > 0;
    }

    /// Returns the start of the first block from `floor` on whose last entry is from `timeMs` or
    /// later; `tail` if there is none. The search is linear, because times decrease after a step of the clock.
    long firstBlockSince(long floor, long tail, long timeMs) {
        if (floor >= tail) {
            return tail;
        }
        for (int i = indexOf(floor); i < slots.size(); i++) {
            if (slots.get(i).summary.lastMs >= timeMs) {
                return slots.get(i).from;
            }
        }
        return tail;
    }

    boolean isInHeap(long number) {
        return slot(number).longs != null;
    }

    EntryBlock blockOf(long number) {
        Slot slot = slot(number);
        return new EntryBlock(store, slot.longs, slot.handle, slot.from, blockEnd(number));
    }

    private Slot slot(long number) {
        return slots.get(indexOf(number));
    }

    /// Most lookups are for the first or the last block.
    private int indexOf(long number) {
        int last = slots.size() - 1;
        Check.that(
                last >= 0 && number >= slots.getFirst().from && number < end,
                "Queue index has no entry %d",
                number);
        if (number >= slots.get(last).from) {
            return last;
        }
        int low = 0;
        int high = last;
        if (number < slots.get(1).from) {
            return 0;
        }
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (slots.get(middle).from <= number) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Frees the blocks below `number`, whose entries are no longer needed.
    void dropBefore(long number) {
        int dropCount = 0;
        while (dropCount + 1 < slots.size() && slots.get(dropCount + 1).from <= number) {
            dropCount++;
        }
        // Also free the last block if it is large enough to matter: most queues are empty most of
        // the time.
        if (number >= end
                && !slots.isEmpty()
                && (slots.getLast().handle != 0
                        || end - slots.getLast().from >= HIGH_PRESSURE_BLOCK_ENTRIES)) {
            dropCount = slots.size();
        }
        if (dropCount > 0) {
            List<Slot> dropped = slots.subList(0, dropCount);
            for (Slot slot : dropped) {
                free(slot);
                unordered -= slot.summary.unordered ? 1 : 0;
            }
            dropped.clear();
        }
    }

    private void free(Slot slot) {
        memory.add(-bytes(slot.longs) - SLOT_BYTES);
        if (slot.handle != 0) {
            store.free(slot.handle);
            loaded.remove(slot);
        } else {
            unstored--;
        }
    }

    /// Frees all blocks of a deleted queue.
    void dropAll() {
        slots.forEach(this::free);
        slots.clear();
        unordered = 0;
    }

    /// Releases only the heap. Another index replaces this one and takes over the stored blocks.
    void releaseHeap() {
        slots.forEach(slot -> memory.add(-bytes(slot.longs) - SLOT_BYTES));
        slots.clear();
        loaded.clear();
    }

    // --- snapshots -------------------------------------------------------------------------------

    /// Returns the handle of the block that contains `number`; 0 if it is only in the heap.
    long handleOf(long number) {
        return slot(number).handle;
    }

    Summary summaryOf(long number) {
        return slot(number).summary;
    }

    /// Adopts a block that is in the store. The caller fills in the summary and then calls
    /// [#onSummaryRestored].
    Summary addStored(long from, long blockEnd, long handle) {
        Slot slot = new Slot(from);
        slot.handle = handle;
        slots.add(slot);
        memory.add(SLOT_BYTES);
        end = blockEnd;
        return slot.summary;
    }

    void onSummaryRestored(Summary summary) {
        unordered += summary.unordered ? 1 : 0;
        highest = Math.max(highest, summary.highest);
    }

    void forEachHandle(LongConsumer each) {
        for (Slot slot : slots) {
            if (slot.handle != 0) {
                each.accept(slot.handle);
            }
        }
    }
}
